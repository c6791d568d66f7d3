# The program alone, static, for nobody: no shell, no package manager. Build it
# with a version, for each platform:
#
#   podman build --build-arg VERSION=v1.2.3 -t ghcr.io/ktriage/ktriage:v1.2.3 .
FROM --platform=$BUILDPLATFORM docker.io/library/golang:1.27 AS build
ARG TARGETOS TARGETARCH VERSION=dev
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH go build -tags grpcnotrace -trimpath \
    -ldflags "-s -w -X github.com/ktriage/ktriage/internal/cli.Version=$VERSION" -o /ktriage ./cmd/ktriage
RUN go run ./internal/dev/release/licenses ./cmd/ktriage /LICENSES.txt

FROM gcr.io/distroless/static-debian12:nonroot
COPY --from=build /ktriage /LICENSES.txt /
USER 65532:65532
ENTRYPOINT ["/ktriage"]
