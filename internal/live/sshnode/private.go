package sshnode

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
)

// privateFlag stands for the arguments that are in the first line of standard input, as a JSON array. remote.sh adds it.
const privateFlag = "--ssh-stdin"

// ReadPrivate is the node's side of [Client.Private]. It returns the complete arguments, and the rest of the input.
func ReadPrivate(args []string, stdin io.Reader) ([]string, io.Reader, error) {
	i := slices.Index(args, privateFlag)
	if i < 0 {
		return args, stdin, nil
	}
	var private []string
	rest := bufio.NewReader(stdin)
	line, err := rest.ReadBytes('\n')
	if err == nil {
		err = json.Unmarshal(line, &private)
	}
	if err != nil {
		return args, rest, fmt.Errorf("read the arguments of %s: %w", privateFlag, err)
	}
	return slices.Concat(args[:i], private, args[i+1:]), rest, nil
}

// privateJSON returns the line for ReadPrivate, or "" if there are no private arguments.
func (c Client) privateJSON() string {
	if len(c.Private) == 0 {
		return ""
	}
	line, _ := json.Marshal(c.Private) // strings can always be encoded
	return string(line)
}

// privateWords returns the line for the launcher in remote.sh.
func (c Client) privateWords() string {
	escape := strings.NewReplacer("'", `'\''`, "\n", `'"$newline"'`)
	var words []string
	for _, arg := range c.Private {
		words = append(words, "'"+escape.Replace(arg)+"'")
	}
	return strings.Join(words, " ")
}
