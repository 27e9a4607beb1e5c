# Scraping and alerts for the Prometheus Operator. It holds no scheduler, so it can be applied and
# deleted on top of the base, ../replace or ../route.
#
#   kubectl apply -k scheduler/deploy/monitoring
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- scrape.yaml
- alerts.yaml
labels:
- pairs:
    app: preemption-scheduler
    # release: kube-prometheus-stack # if your Prometheus selects monitors and rules by a label
