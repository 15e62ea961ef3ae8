package main

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

type etcdClient struct{ kv *clientv3.Client }

func (c etcdClient) put(key string, value []byte) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	_, err := c.kv.Put(ctx, key, string(value))
	return err
}

func (c etcdClient) putBoth(keys [2]string, value []byte) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	_, err := c.kv.Txn(ctx).Then(clientv3.OpPut(keys[0], string(value)), clientv3.OpPut(keys[1], string(value))).Commit()
	return err
}

// get is linearizable, as etcd's reads are unless told otherwise.
func (c etcdClient) get(key string) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	_, err := c.kv.Get(ctx, key)
	return err
}

// etcdClients are etcd's own, as its benchmark tool has them: a connection is one clientv3.Client, of one endpoint.
func etcdClients(servers []string, clients, connections int) ([]client, error) {
	pool := make([]*clientv3.Client, connections)
	for n := range pool {
		kv, err := etcdConnection(servers[n%len(servers)])
		if err != nil {
			return nil, err
		}
		pool[n] = kv
	}
	all := make([]client, clients)
	for n := range all {
		all[n] = etcdClient{pool[n%connections]}
	}
	return all, nil
}

func etcdConnection(server string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: []string{server}, DialTimeout: limit, Logger: zap.NewNop()})
}

func etcdWatch(server, prefix string, w *watcher, ended func(error)) error {
	connection, err := etcdConnection(server)
	if err != nil {
		return err
	}
	// The library retries for ever, also before the watch exists.
	timeout := time.AfterFunc(limit, func() { connection.Close() })
	defer timeout.Stop()
	responses := connection.Watch(context.Background(), prefix, clientv3.WithPrefix(), clientv3.WithCreatedNotify())
	if first := <-responses; !first.Created {
		return fmt.Errorf("not created: %v", first.Err())
	}
	go func() {
		var response clientv3.WatchResponse
		for response = range responses {
			for _, event := range response.Events {
				w.receive(event.Kv.Key, event.Kv.Value)
			}
			w.show()
		}
		ended(fmt.Errorf("closed: %v", response.Err()))
	}()
	return nil
}
