// Package live lists the objects that a question needs from an API server. It never
// writes.
package live

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"path"
	"strings"

	v1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/pager"
	"sigs.k8s.io/json"

	"example.com/preemption/scheduler/internal/kubectl/dump"
)

// A Reader fills Contents. A list that fails is recorded there as unread.
type Reader struct {
	Contents     *dump.Contents
	client       *rest.RESTClient
	clockStopped bool // later answers leave the ServerTime as it is
}

// NewReader returns a reader for the cluster of a configuration.
func NewReader(config *rest.Config) (*Reader, error) {
	config = rest.CopyConfig(config)
	// Requests are sequential. The default of 5 a second would take a minute for the 300
	// pages of the largest cluster's pods.
	config.QPS, config.Burst = 50, 300
	config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	config.UserAgent = cmp.Or(config.UserAgent, rest.DefaultKubernetesUserAgent())
	r := &Reader{Contents: &dump.Contents{Live: true}}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return clockReader{next, r} })
	var err error
	r.client, err = rest.UnversionedRESTClientFor(config)
	return r, err
}

// Version returns the API server's version, or "" if it does not tell.
func (r *Reader) Version(ctx context.Context) string {
	var v version.Info
	data, err := r.client.Get().AbsPath("/version").DoRaw(ctx)
	if err != nil || json.UnmarshalCaseSensitivePreserveInts(data, &v) != nil {
		return ""
	}
	return v.GitVersion
}

// A query selects objects of one resource.
type query struct{ resource, namespace, fields string }

// listIf lists whole resources if they are needed.
func (r *Reader) listIf(ctx context.Context, needed bool, resources ...string) {
	if needed {
		for _, resource := range resources {
			r.list(ctx, query{resource: resource})
		}
	}
}

func (r *Reader) list(ctx context.Context, q query) {
	if err := r.try(ctx, q); err != nil {
		r.Contents.SetUnread(q.resource, err)
	}
}

// try lists the first version of a resource that the cluster serves.
func (r *Reader) try(ctx context.Context, q query) (err error) {
	kind := dump.KindOf(q.resource)
	for _, version := range kind.Versions {
		var all runtime.Object
		// If a page expires, as in a busy cluster, the pager asks for all objects at once.
		all, _, err = pager.New(func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			return r.page(ctx, kind, version, q.namespace, o)
		}).List(ctx, metav1.ListOptions{FieldSelector: q.fields})
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return err
		}
		objects, err := meta.ExtractList(all)
		r.Contents.Set(kind, objects)
		return err
	}
	if kind.Group == resourcev1.GroupName || strings.HasSuffix(kind.Name, "PodGroup") {
		return nil // behind feature gates; every cluster serves the others
	}
	return err
}

func (r *Reader) page(ctx context.Context, kind *dump.Kind, version, namespace string, o metav1.ListOptions) (runtime.Object, error) {
	list, err := scheme.Scheme.New(schema.GroupVersionKind{Group: kind.Group, Version: kind.Versions[0], Kind: kind.Name + "List"})
	if err != nil {
		return nil, err
	}
	root, accept := path.Join("/apis", kind.Group), runtime.ContentTypeJSON
	if kind.Group == "" {
		root = "/api"
	}
	if version == kind.Versions[0] { // only JSON decodes into the type of another version
		accept = runtime.ContentTypeProtobuf + "," + accept
	}
	var contentType string
	result := r.client.Get().AbsPath(root, version).NamespaceIfScoped(namespace, namespace != "").Resource(kind.Resource).
		SpecificallyVersionedParams(&o, scheme.ParameterCodec, v1.SchemeGroupVersion).SetHeader("Accept", accept).
		Do(ctx).ContentType(&contentType)
	if data, failed := result.Raw(); failed != nil || contentType == runtime.ContentTypeProtobuf {
		err = result.Into(list)
	} else if json.UnmarshalCaseSensitivePreserveInts(data, list) != nil || !strings.HasSuffix(list.GetObjectKind().GroupVersionKind().Kind, "List") {
		err = fmt.Errorf("the server's answer is not a list of %s: %.60q", kind.Resource, data)
	}
	if err != nil {
		return nil, err
	}
	return list, meta.EachListItem(list, func(x runtime.Object) error {
		dump.TrimManagedFields(x.(metav1.Object))
		return nil
	})
}
