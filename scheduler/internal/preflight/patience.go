package preflight

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"
)

const retryPeriod = 2 * time.Second

// patiently repeats a request for as long as the API server is down. If the scheduler exited instead, the kubelet's
// back-off could keep it away for five minutes after the outage.
func patiently[T any](ctx context.Context, request func() (T, error)) (T, error) {
	for {
		answer, err := request()
		if !isOutage(err) {
			return answer, err
		}
		klog.FromContext(ctx).Info("Waiting for the API server. If it is running, check the kubeconfig", "err", err)
		select {
		case <-ctx.Done():
			return answer, err
		case <-time.After(retryPeriod):
		}
	}
}

// isOutage is false for the errors that only a change of the configuration ends.
func isOutage(err error) bool {
	if refusal, ok := errors.AsType[*apierrors.StatusError](err); ok {
		code := refusal.Status().Code
		return code >= http.StatusInternalServerError || code == http.StatusTooManyRequests
	}
	_, network := errors.AsType[net.Error](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	return network && !untrusted
}
