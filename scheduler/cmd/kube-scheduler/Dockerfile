# From the root of the repository:
#   docker build -f scheduler/cmd/kube-scheduler/Dockerfile -t IMAGE .
FROM --platform=$BUILDPLATFORM golang:1.26 AS build
ARG TARGETOS TARGETARCH
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH \
    go build -C scheduler -buildvcs=false -trimpath -ldflags='-s -w' -o /kube-scheduler ./cmd/kube-scheduler

FROM scratch
COPY --from=build /kube-scheduler /kube-scheduler
USER 65532:65532
ENTRYPOINT ["/kube-scheduler"]
