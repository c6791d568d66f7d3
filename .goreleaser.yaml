# Tried without publishing anything, into dist/:
#
#   goreleaser release --snapshot --clean --skip=ko
#
# It needs helm on the PATH, and cyclonedx-gomod for the SBOMs.
# Without --skip=ko it also needs a container engine, which gets the image.
version: 2

project_name: ktriage

# GitHub Actions sets GITHUB_REPOSITORY, so a fork publishes under its own name.
env:
  - REPOSITORY_URL=https://github.com/{{ envOrDefault "GITHUB_REPOSITORY" "ktriage/ktriage" }}
  # It replaces kos.repositories. An image name must be lower-case.
  - KO_DOCKER_REPO=ghcr.io/{{ envOrDefault "GITHUB_REPOSITORY" "ktriage/ktriage" | tolower }}

before:
  hooks:
    - go mod verify
    # Completions and man pages.
    - go run ./internal/dev/release bin/release {{ .CommitTimestamp }}
    # ko copies kodata into the image, as /var/run/ko.
    - go run ./internal/dev/release/licenses ./cmd/ktriage cmd/ktriage/kodata/LICENSES.txt
    - internal/dev/release/package-chart bin/release {{ .Version }} {{ .Env.REPOSITORY_URL }} {{ .Env.KO_DOCKER_REPO }}

# One program: by the name kubectl-ktriage it is kubectl's plugin, by
# kubectl_complete-ktriage it completes for it.
builds:
  - id: ktriage
    main: ./cmd/ktriage
    binary: ktriage
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -tags=grpcnotrace]
    ldflags:
      - -s -w -X github.com/ktriage/ktriage/internal/cli.Version=v{{ .Version }}
    mod_timestamp: "{{ .CommitTimestamp }}"
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]

archives:
  - id: ktriage
    ids: [ktriage]
    name_template: "ktriage_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    builds_info: &owned
      owner: root
      group: root
      mtime: "{{ .CommitDate }}"
    files:
      - {src: LICENSE, info: *owned}
      - {src: cmd/ktriage/kodata/LICENSES.txt, strip_parent: true, info: *owned}
      - {src: README.md, info: *owned}
      - {src: CHANGELOG.md, info: *owned}
      - {src: docs/skills/ktriage/SKILL.md, info: *owned}
      - {src: "bin/release/completions/*", dst: completions, info: *owned}
      - {src: "bin/release/man/*", dst: man, info: *owned}

nfpms:
  - id: packages
    ids: [ktriage]
    package_name: ktriage
    formats: [deb, rpm]
    homepage: "{{ .Env.REPOSITORY_URL }}"
    maintainer: The ktriage authors <ktriage@users.noreply.github.com>
    description: |-
      Diagnoses a Kubernetes control plane: what is wrong, why, and what to do.
      Checks etcd, the API server, the scheduler, the controller manager, leases and pods.
    license: Apache-2.0
    section: admin
    bindir: /usr/bin
    mtime: "{{ .CommitDate }}"
    # Else the name of the machine, and each builds another package.
    rpm: {buildhost: ktriage}
    contents:
      - {src: ktriage, dst: /usr/bin/kubectl-ktriage, type: symlink}
      - {src: ktriage, dst: /usr/bin/kubectl_complete-ktriage, type: symlink}
      - {src: bin/release/completions/ktriage.bash, dst: /usr/share/bash-completion/completions/ktriage}
      - {src: bin/release/completions/_ktriage, dst: /usr/share/zsh/vendor-completions/_ktriage, packager: deb}
      - {src: bin/release/completions/_ktriage, dst: /usr/share/zsh/site-functions/_ktriage, packager: rpm}
      - {src: bin/release/completions/ktriage.fish, dst: /usr/share/fish/vendor_completions.d/ktriage.fish}
      - {src: "bin/release/man/*.gz", dst: /usr/share/man/man1}
      - {src: LICENSE, dst: /usr/share/doc/ktriage/copyright}
      - {src: cmd/ktriage/kodata/LICENSES.txt, dst: /usr/share/doc/ktriage/LICENSES.txt}

sboms:
  - id: programs
    ids: [ktriage]
    artifacts: binary
    cmd: cyclonedx-gomod
    documents: ["ktriage_{{ .Version }}_{{ .Os }}_{{ .Arch }}.cdx.json"]
    args: [bin, -json, -noserial, -notimestamp, -version, "v{{ .Version }}", -output, "$document", "$artifact"]

checksum:
  name_template: checksums.txt
  extra_files:
    - glob: "bin/release/ktriage-{{ .Version }}.tgz"

# What Containerfile makes, without a container engine.
kos:
  - id: image
    build: ktriage
    main: ./cmd/ktriage
    repositories: [ghcr.io/ktriage/ktriage]
    base_image: gcr.io/distroless/static-debian12:nonroot
    user: "65532:65532"
    platforms: [linux/amd64, linux/arm64]
    tags: ["v{{ .Version }}", "{{ if not .Prerelease }}latest{{ end }}"]
    labels:
      org.opencontainers.image.source: "{{ .Env.REPOSITORY_URL }}"
    bare: true
    creation_time: "{{ .CommitTimestamp }}"
    ko_data_creation_time: "{{ .CommitTimestamp }}"

krews:
  - name: ktriage
    ids: [ktriage]
    # The manifest is attached to the release. The workflow's token cannot write to an index.
    skip_upload: true
    repository: {owner: ktriage, name: krew-index}
    homepage: "{{ .Env.REPOSITORY_URL }}"
    short_description: Diagnose control plane problems
    description: |
      Checks etcd, the API server, the scheduler, the controller manager, leases and
      pods, reports the most likely cause, and suggests the next command.
    caveats: |
      Diagnosis is read-only. kubectl ktriage permissions prints the RBAC role it needs.

release:
  github:
    owner: '{{ index (split (envOrDefault "GITHUB_REPOSITORY" "ktriage/ktriage") "/") 0 }}'
    name: '{{ index (split (envOrDefault "GITHUB_REPOSITORY" "ktriage/ktriage") "/") 1 }}'
  prerelease: auto
  extra_files:
    - glob: "bin/release/ktriage-{{ .Version }}.tgz"
    - glob: dist/krew/ktriage.yaml

changelog:
  use: git
  sort: asc
