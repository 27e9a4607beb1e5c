package decide

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
)

// The round stops while the API server has the first request. The second has not been sent by then.
func TestOnlyARequestThatHasLeftOutlastsItsRound(t *testing.T) {
	for _, http2 := range []bool{false, true} {
		round, stop := context.WithCancel(t.Context())
		second, release := untilAnswered(round)
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			stop()
			<-second.Done()
		}))
		server.EnableHTTP2 = http2
		server.StartTLS()
		client, err := corev1.NewForConfigAndClient(&rest.Config{Host: server.URL}, server.Client())
		if err != nil {
			t.Fatal(err)
		}
		first, releaseFirst := untilAnswered(round)
		if err := client.Pods("default").Delete(first, "first", metav1.DeleteOptions{}); err != nil {
			t.Errorf("HTTP/2 %t: the request that was sent: %v", http2, err)
		}
		err = client.Pods("default").Delete(second, "second", metav1.DeleteOptions{})
		if !errors.Is(err, context.Canceled) {
			t.Errorf("HTTP/2 %t: the request that was not sent: %v, want it canceled", http2, err)
		}
		releaseFirst()
		release()
		server.Close()
	}
}
