package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"
)

// pushReader reads the pushes of LOCKSTEP.WATCH (src/client/watchPushes.ts). After an error it reads nothing more.
type pushReader struct {
	in         *bufio.Reader
	err        error
	key, value []byte // buffers that are used again
}

// header reads a line of this type, and returns its number.
func (r *pushReader) header(kind byte) int {
	if r.err != nil {
		return 0
	}
	var line []byte
	if line, r.err = r.in.ReadSlice('\n'); r.err != nil {
		return 0
	}
	line = bytes.TrimSpace(line)
	if string(line) == "+OK" { // the reply to the command
		return r.header(kind)
	}
	if len(line) < 2 || line[0] != kind || number(line[1:]) < 0 {
		r.err = fmt.Errorf("unexpected %s", line)
		return 0
	}
	return number(line[1:])
}

func (r *pushReader) bulk(buffer []byte) []byte {
	length := r.header('$')
	buffer = slices.Grow(buffer[:0], length+2)[:length+2]
	if r.err == nil {
		_, r.err = io.ReadFull(r.in, buffer)
	}
	return buffer[:length]
}

// view reads one view. As in the client library, its changes count only once its last part has arrived.
func (r *pushReader) view(w *watcher) error {
	for isLast := false; !isLast && r.err == nil; {
		r.header('*')
		kind := string(r.bulk(r.key))
		r.header(':') // the id
		if kind == "end" {
			r.err = errors.New(string(r.bulk(nil)))
		}
		r.header(':') // the epoch
		for range r.header('*') / 2 {
			if r.key, r.value = r.bulk(r.key), r.bulk(r.value); r.err == nil {
				w.receive(r.key, r.value)
			}
		}
		isLast = kind == "view"
	}
	if r.err == nil {
		w.show()
	}
	return r.err
}

func respWatch(server, prefix string, w *watcher, ended func(error)) error {
	connection, err := net.DialTimeout("tcp", server, limit)
	if err != nil {
		return err
	}
	connection.SetDeadline(time.Now().Add(limit))
	if _, err := connection.Write(appendBulk([]byte("*3\r\n$14\r\nLOCKSTEP.WATCH\r\n$1\r\n1\r\n"), prefix)); err != nil {
		return err
	}
	// gRPC reads with a buffer of this size, too.
	pushes := pushReader{in: bufio.NewReaderSize(connection, 32<<10)}
	if err := pushes.view(w); err != nil {
		return err
	}
	connection.SetDeadline(time.Time{})
	go func() {
		for pushes.view(w) == nil {
		}
		ended(pushes.err)
	}()
	return nil
}
