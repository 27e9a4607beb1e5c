package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"example.com/preemption"
	"example.com/preemption/scheduler/internal/kubectl/dump"
	"example.com/preemption/scheduler/internal/kubectl/example"
	"example.com/preemption/scheduler/internal/kubectl/live"
	"example.com/preemption/scheduler/internal/kubectl/situation"
)

// A source is where the cluster comes from and where answers go: the flags that
// all commands have.
type source struct {
	genericiooptions.IOStreams
	config *genericclioptions.ConfigFlags
	print  *genericclioptions.PrintFlags

	files           []string
	recursive       bool
	example         bool
	noColor         bool
	version         string
	scheduler       string
	schedulerConfig string
	allNamespaces   bool
	selector        string

	manifestFlags
	progress *progress
}

func newSource(streams genericiooptions.IOStreams) *source {
	return &source{
		IOStreams: streams, config: genericclioptions.NewConfigFlags(true), print: genericclioptions.NewPrintFlags(""),
		progress: newProgress(streams.ErrOut),
	}
}

// addFlags adds the flags, those about several objects only where they mean
// something.
func (o *source) addFlags(cmd *cobra.Command, several bool, formats string) {
	f := cmd.Flags()
	f.StringSliceVarP(&o.files, "filename", "f", nil, "Files, directories or addresses with the cluster's objects; - is standard input.")
	f.BoolVarP(&o.recursive, "recursive", "R", false, "Read directories in -f recursively.")
	f.BoolVar(&o.example, "example", false, "Ask about a built-in example.")
	f.BoolVar(&o.noColor, "no-color", false, "Print without colour, on a terminal too.")
	f.StringVar(&o.version, "kubernetes-version", "", "Follow the rules of "+listReleases("or")+". Defaults to the cluster's version, for dumps to that of the kubelets.")
	if several {
		f.BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "Of all namespaces; the default unless -n is given.")
		f.StringVarP(&o.selector, "selector", "l", "", "Only pods with these labels (such as app=web,tier!=test).")
	}
	o.config.AddFlags(f)
	o.print.JSONYamlPrintFlags.AddFlags(cmd)
	o.print.TemplatePrinterFlags.AddFlags(cmd)
	f.StringVarP(o.print.OutputFormat, "output", "o", "", "Output format: "+formats+".")
	_ = cmd.RegisterFlagCompletionFunc("namespace", o.completeNamespaces)
	_ = cmd.RegisterFlagCompletionFunc("context", o.completeContexts)
	_ = cmd.RegisterFlagCompletionFunc("kubernetes-version", cobra.FixedCompletions(minors(), cobra.ShellCompDirectiveNoFileComp))
}

// addSchedulerFlag adds the flag of the commands that tell what a scheduler does.
func (o *source) addSchedulerFlag(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&o.scheduler, "scheduler-name", "", "The scheduler to predict, as in spec.schedulerName. Defaults to the only profile of --scheduler-config, else default-scheduler.")
	f.StringVar(&o.schedulerConfig, "scheduler-config", "", "A KubeSchedulerConfiguration with the scheduler's scoring strategy and preemption policy.")
}

// validate checks that the flags go together.
func (o *source) validate() error {
	if o.example && len(o.files) > 0 {
		return errors.New("--example and -f exclude each other")
	}
	if o.allNamespaces && o.namespace() != "" {
		return errors.New("-n and -A exclude each other")
	}
	if _, err := labels.Parse(o.selector); err != nil {
		return fmt.Errorf("--selector: %w", err)
	}
	if _, err := preemption.ParseRelease(o.version); err != nil {
		return fmt.Errorf("--kubernetes-version: %q: want %s", o.version, listReleases("or"))
	}
	return o.validateManifestFlags()
}

// namespace is that of -n, "" if it is not given.
func (o *source) namespace() string {
	if o.config.Namespace == nil {
		return ""
	}
	return *o.config.Namespace
}

// defaultNamespace is that of -n, else the kubeconfig's for a live cluster.
func (o *source) defaultNamespace() string {
	if ns := o.namespace(); ns != "" {
		return ns
	}
	if o.example {
		return example.Namespace
	}
	if len(o.files) == 0 {
		if ns, _, err := o.config.ToRawKubeConfigLoader().Namespace(); err == nil && ns != "" {
			return ns
		}
	}
	return metav1.NamespaceDefault
}

// wanted reports whether an object is of the namespace and has the labels that
// the flags ask for.
func (o *source) wanted(namespace string, of map[string]string) bool {
	if ns := o.namespace(); ns != "" && ns != namespace {
		return false
	}
	selector, err := labels.Parse(o.selector)
	return err == nil && selector.Matches(labels.Set(of))
}

// situation reads the cluster, the manifest and the scheduler's configuration.
func (o *source) situation(ctx context.Context, q live.Question) (s *situation.Situation, err error) {
	var config situation.Config
	if o.schedulerConfig != "" {
		if config, err = situation.ReadConfig(o.schedulerConfig, o.scheduler); err != nil {
			return nil, fmt.Errorf("--scheduler-config: %w", err)
		}
		o.scheduler = config.Profile.SchedulerName
	}
	if q.Manifest, err = o.manifest(false); err != nil {
		return nil, err
	}
	version := ""
	c, err := o.contents(func(r *live.Reader) {
		if r.Scheduling(ctx, q); !r.Contents.Unread("nodes") {
			version = r.Version(ctx)
		}
	})
	if err != nil {
		return nil, err
	}
	if o.example {
		version = preemption.Release137.String()
	}
	release, note := o.rules(cmp.Or(version, situation.KubeletVersion(c)))
	notes := c.Warnings()
	if note != "" {
		notes = append(notes, note)
	}
	if s, err = situation.New(c, release, q.Manifest, config); err != nil {
		return nil, err
	}
	s.Notes, s.Scheduler, s.Progress = append(notes, s.Notes...), cmp.Or(o.scheduler, s.Scheduler), o.progress.say
	return s, nil
}

// contents reads the dump, or else lets list read the live cluster.
func (o *source) contents(list func(*live.Reader)) (*dump.Contents, error) {
	o.progress.say("reading the cluster")
	switch c := (&dump.Contents{}); {
	case o.example:
		return c, example.Read(c)
	case len(o.files) > 0:
		return c, c.Files(o.files, o.recursive, o.In)
	}
	config, err := o.config.ToRESTConfig()
	if err != nil {
		return nil, err
	}
	r, err := live.NewReader(config)
	if err != nil {
		return nil, err
	}
	list(r)
	return r.Contents, nil
}

// rules are those that the flag says, which has been validated, else those of the
// cluster.
func (o *source) rules(version string) (preemption.Release, string) {
	if o.version != "" {
		r, _ := preemption.ParseRelease(o.version)
		return r, ""
	}
	return situation.Rules(version)
}
