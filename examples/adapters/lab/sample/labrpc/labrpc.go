// Package labrpc stands in for the client side of the course's package. It has the private names that the adapter
// relies on, and no network.
package labrpc

import (
	"bytes"
	"encoding/gob"
	"reflect"
)

type ClientEnd struct{ ch chan call }

type call struct {
	svcMeth  string
	argsType reflect.Type
	args     []byte
	replyCh  chan result
}

type result struct {
	ok    bool
	reply []byte
}

// Call returns false if the request or its reply is lost.
func (end *ClientEnd) Call(method string, args, reply interface{}) bool {
	var encoded bytes.Buffer
	if err := gob.NewEncoder(&encoded).Encode(args); err != nil {
		panic(err)
	}
	results := make(chan result)
	end.ch <- call{method, reflect.TypeOf(args), encoded.Bytes(), results}
	outcome := <-results
	return outcome.ok && gob.NewDecoder(bytes.NewReader(outcome.reply)).Decode(reply) == nil
}
