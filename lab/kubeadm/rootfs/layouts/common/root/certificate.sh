# Sourced by install.sh. Both functions write NAME.crt and NAME.key in the current directory.

# authority SUBJECT creates the CA.
authority() { openssl req -x509 -newkey rsa:2048 -noenc -days 3650 -subj "$1" -keyout ca.key -out ca.crt; }

# certificate NAME SUBJECT [ALTERNATIVE NAMES]
certificate() {
	openssl req -x509 -CA ca.crt -CAkey ca.key -newkey rsa:2048 -noenc -days 365 -subj "$2" -keyout "$1.key" -out "$1.crt" \
		-addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth ${3:+-addext "subjectAltName=$3"}
}
