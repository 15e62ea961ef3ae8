package main

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"
)

// respClient speaks Redis' protocol, as much of it as SET, MSET and GET need.
type respClient struct {
	connection net.Conn
	replies    *bufio.Reader
	command    []byte // a buffer that is used again
}

func (c *respClient) put(key string, value []byte) error {
	b := append(c.command[:0], "*3\r\n$3\r\nSET\r\n"...)
	b = appendBulk(b, key)
	c.command = appendBulk(b, value)
	return c.askOk()
}

func (c *respClient) putBoth(keys [2]string, value []byte) error {
	b := append(c.command[:0], "*5\r\n$4\r\nMSET\r\n"...)
	for _, key := range keys {
		b = appendBulk(appendBulk(b, key), value)
	}
	c.command = b
	return c.askOk()
}

func (c *respClient) askOk() error {
	reply, err := c.ask()
	if err == nil && reply != "+OK" {
		err = errors.New(reply)
	}
	return err
}

func (c *respClient) get(key string) error {
	c.command = appendBulk(append(c.command[:0], "*2\r\n$3\r\nGET\r\n"...), key)
	reply, err := c.ask()
	return isValue(reply, err)
}

func (c *respClient) ask() (string, error) { return c.exchange(c.command) }

func (c *respClient) exchange(command []byte) (string, error) {
	c.connection.SetDeadline(time.Now().Add(limit))
	if _, err := c.connection.Write(command); err != nil {
		return "", err
	}
	return readReply(c.replies)
}

// readReply returns the reply's first line. What a bulk string has is read, too.
func readReply(replies *bufio.Reader) (string, error) {
	line, err := replies.ReadString('\n')
	if err != nil {
		return "", err
	}
	line = strings.TrimSuffix(line, "\r\n")
	if length, isBulk := strings.CutPrefix(line, "$"); isBulk && length != "-1" {
		bytes, err := strconv.Atoi(length)
		if err == nil {
			_, err = replies.Discard(bytes + 2)
		}
		return line, err
	}
	return line, nil
}

// isValue says what is wrong with the reply to a read.
func isValue(reply string, err error) error {
	if err == nil && !strings.HasPrefix(reply, "$") {
		err = errors.New(reply)
	}
	return err
}

func appendBulk[T string | []byte](b []byte, bulk T) []byte {
	b = append(b, '$')
	b = strconv.AppendInt(b, int64(len(bulk)), 10)
	b = append(b, "\r\n"...)
	b = append(b, bulk...)
	return append(b, "\r\n"...)
}

// respClients have a connection each: a reply on a shared one would wait for those before it.
func respClients(servers []string, clients, connections int) ([]client, error) {
	if connections != clients {
		return nil, fmt.Errorf("resp: %d connections for %d clients: each has its own", connections, clients)
	}
	all := make([]client, clients)
	for n := range all {
		connection, err := net.DialTimeout("tcp", servers[n%len(servers)], limit)
		if err != nil {
			return nil, err
		}
		all[n] = &respClient{connection, bufio.NewReader(connection), nil}
	}
	return all, nil
}
