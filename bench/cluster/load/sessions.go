package main

import (
	"bufio"
	"errors"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"
)

// sharedConnection takes commands of many clients. What they say while a write is under way leaves with the next one, and
// answers come in the order of the commands.
type sharedConnection struct {
	connection net.Conn
	lock       sync.Mutex
	unsent     []byte
	waiting    []chan string // of who has sent, in their order
	sending    bool
	broken     error
}

// ask puts a command, and sends its answer to `answer`, which must have room for it.
func (c *sharedConnection) ask(command []byte, answer chan string) error {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.broken != nil {
		return c.broken
	}
	c.unsent = append(c.unsent, command...)
	c.waiting = append(c.waiting, answer)
	if c.sending {
		return nil
	}
	c.sending = true
	go c.send()
	return nil
}

// send writes until nothing is left to say; others can have the lock meanwhile.
func (c *sharedConnection) send() {
	c.lock.Lock()
	defer c.lock.Unlock()
	var sent []byte // a buffer that is used again
	for len(c.unsent) > 0 && c.broken == nil {
		sent, c.unsent = c.unsent, sent[:0]
		c.lock.Unlock()
		_, err := c.connection.Write(sent)
		c.lock.Lock()
		if err != nil {
			c.broken = err
		}
	}
	c.sending = false
}

// receive gives each reply to whom it is for, until there are none; then everybody gets "".
func (c *sharedConnection) receive() {
	lines := bufio.NewReaderSize(c.connection, 1<<16)
	for {
		if lines.Buffered() == 0 {
			c.connection.SetReadDeadline(time.Now().Add(limit))
		}
		line, err := readReply(lines)
		c.lock.Lock()
		if err != nil {
			c.broken = err
			for _, answer := range c.waiting {
				answer <- ""
			}
			c.lock.Unlock()
			return
		}
		answer := c.waiting[0]
		c.waiting = c.waiting[1:]
		c.lock.Unlock()
		answer <- line
	}
}

// exchange puts a command, and waits for the answer.
type exchange func(command []byte) (string, error)

// exchange of one of the clients that use the connection.
func (c *sharedConnection) exchange() exchange {
	answer := make(chan string, 1)
	return func(command []byte) (string, error) {
		if err := c.ask(command, answer); err != nil {
			return "", err
		}
		line := <-answer
		if line == "" {
			c.lock.Lock()
			defer c.lock.Unlock()
			return "", c.broken
		}
		return line, nil
	}
}

// sessionClient has a session (LOCKSTEP.OPEN), as our own clerk has: its commands take effect once, on a connection that
// others may use, too. It puts one at a time.
type sessionClient struct {
	exchange     exchange
	session, seq int
	command      []byte // a buffer that is used again
}

func (c *sessionClient) ask() (string, error) { return c.exchange(c.command) }

func (c *sessionClient) get(key string) error {
	b := append(c.command[:0], "*3\r\n$13\r\nLOCKSTEP.READ\r\n"...)
	b = appendBulk(b, "linearizable")
	c.command = appendBulk(b, key)
	reply, err := c.ask()
	return isValue(reply, err)
}

func (c *sessionClient) putBoth([2]string, []byte) error {
	return errors.New("clients with sessions write one key at a time")
}

func (c *sessionClient) put(key string, value []byte) error {
	c.seq++
	b := append(c.command[:0], "*7\r\n$11\r\nLOCKSTEP.DO\r\n"...)
	b = appendBulk(b, strconv.Itoa(c.session))
	b = appendBulk(b, strconv.Itoa(c.seq))
	b = appendBulk(b, strconv.Itoa(c.seq)) // first: no other command of this session waits
	b = appendBulk(b, "put")
	b = appendBulk(b, key)
	c.command = appendBulk(b, value)
	reply, err := c.ask()
	if err == nil && reply != "+OK" {
		err = errors.New(reply)
	}
	return err
}

func sessionClients(servers []string, clients, connections int) ([]client, error) {
	pool := make([]func() exchange, connections)
	for n := range pool {
		connection, err := net.DialTimeout("tcp", servers[n%len(servers)], limit)
		if err != nil {
			return nil, err
		}
		if clients == connections {
			// Nobody else uses it: who asks can wait for the answer there.
			alone := &respClient{connection, bufio.NewReader(connection), nil}
			pool[n] = func() exchange { return alone.exchange }
			continue
		}
		shared := &sharedConnection{connection: connection}
		go shared.receive()
		pool[n] = shared.exchange
	}
	all := make([]client, clients)
	for n := range all {
		c := &sessionClient{exchange: pool[n%connections]()}
		c.command = []byte("*2\r\n$13\r\nLOCKSTEP.OPEN\r\n$5\r\n60000\r\n")
		reply, err := c.ask()
		if err != nil {
			return nil, err
		}
		if c.session, err = strconv.Atoi(strings.TrimPrefix(reply, ":")); err != nil {
			return nil, errors.New(reply)
		}
		all[n] = c
	}
	return all, nil
}
