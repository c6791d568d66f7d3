# Runs on the node, in any POSIX shell, which reads it from standard input. Everything is in functions, so the shell has
# read all of it before the binary follows on the same stream.
#
# Usage: main PLATFORM SIZE JSON WORDS COMMAND ARGUMENT...
#   PLATFORM  of the binary that can be sent, as "linux/amd64"
#   SIZE      its size in KiB
#   JSON      the private arguments as ktriage reads them from its standard input; empty if there are none
#   WORDS     the same for the launcher
#   COMMAND   the subcommand, as "fix manifest"

say() { printf '\nktriage-ssh: %s\n' "$*"; }

fail() {
	say "$*"
	exit 1
}

# The launcher starts a release that lacks --ssh-stdin. It reads the private arguments itself, after sudo has logged the command.
launcher='newline="
"; read -r words && eval "exec \"\$@\" $words"'

# usable tells a ktriage that knows the command and its flags from an older one, or one that cannot run here. An unknown
# flag fails even with --help, but an unknown subcommand gets its parent's help and exit code 0.
# Its arguments are a line of input and the command that prints the help.
usable() {
	input=$1
	shift
	help=$(printf '%s\n' "$input" 2>/dev/null | "$@" 2>/dev/null) &&
		printf '%s\n' "$help" | grep -Eq "^ +(kubectl.)?ktriage $command( |\$)"
}

# relay copies its input, and discards the rest once the connection is gone.
relay() { cat || cat >/dev/null; }

# run returns a program's exit code. Its output is relayed, or SIGPIPE would end it in the middle of a rollback.
run() {
	{ code=$({ { {
		"$@" 3>&- 4>&- 5>&-
		echo $? >&3
	} 2>&1 >&5 | relay >&2; } 5>&1 | relay >&4; } 3>&1); } 4>&1
	return "${code:-1}"
}

# trusted tells whether a program and its directory can be changed only by root and by this user, who has sudo anyway.
trusted() {
	for file in "$1" "${1%/*}/."; do
		ls -ldnL "$file" | {
			read -r mode _ owner _ || exit
			case $mode in ?????w* | ????????w*) exit 1 ;; esac
			[ "$owner" = 0 ] || [ -O "$file" ]
		} || return
	done
}

platform() {
	case $(uname -m) in
	x86_64) arch=amd64 ;;
	aarch64) arch=arm64 ;;
	*) arch=$(uname -m) ;;
	esac
	echo "$(uname -s | tr '[:upper:]' '[:lower:]')/$arch"
}

# private makes $dir, in which programs can run and which has twice the room needed. Memory comes first: etcd
# would feel a write to its disk.
private() {
	for base in "$TMPDIR" "$XDG_RUNTIME_DIR" /dev/shm /tmp /var/tmp "$HOME"; do
		[ -n "$base" ] && dir=$(mktemp -d "$base/ktriage.XXXXXXXXXX" 2>/dev/null) || continue
		free=$(df -Pk "$dir" 2>/dev/null | awk 'NR == 2 { print $4 }')
		if [ "${free:-0}" -ge $(($1 * 2)) ] && { echo '#!/bin/sh' >"$dir/probe" && chmod 700 "$dir/probe" && "$dir/probe"; } 2>/dev/null; then
			return
		fi
		rm -rf "$dir"
	done
	return 1
}

main() {
	offered=$1 size=$2 json=$3 words=$4 command=$5 dir= sudo=
	shift 5
	umask 077
	trap '[ -z "$dir" ] || rm -rf "$dir"' EXIT
	trap 'exit 1' HUP INT PIPE TERM
	say hello >&2 # after the Banner
	say hello
	PATH=$PATH:/usr/local/bin:/usr/local/sbin:/opt/bin
	[ "$(id -u)" = 0 ] || sudo='sudo -n'
	ktriage=$(command -v ktriage || command -v kubectl-ktriage)
	if [ -n "$ktriage" ] && ! trusted "$ktriage"; then
		[ "$(platform)" = "$offered" ] || fail untrusted
		ktriage=
	fi
	if [ -n "$ktriage" ] && usable "$json" "$ktriage" $command --help "$@" ${json:+--ssh-stdin}; then
		set -- "$ktriage" $command "$@" ${json:+--ssh-stdin}
	elif [ "$(platform)" = "$offered" ]; then
		$sudo true </dev/null || fail sudo
		private "$size" || fail room
		ktriage=$dir/ktriage
		say send
		# gzip's checksum shows that the copy is complete.
		read -r packed && head -c "$packed" | gzip -dc >"$ktriage" && chmod 700 "$ktriage" || fail copy
		set -- "$ktriage" $command "$@" ${json:+--ssh-stdin}
	elif [ -n "$ktriage" ] && [ -n "$words" ] && usable "$words" sh -c "$launcher" sh "$ktriage" $command --help "$@"; then
		say launch
		set -- sh -c "$launcher" sh "$ktriage" $command "$@"
	else
		fail "platform $(platform)"
	fi
	say ready
	read -r _ || exit
	say run
	# It ends when standard input does, so a lost connection leads to the trap as well.
	run $sudo "$@"
	exit
}
