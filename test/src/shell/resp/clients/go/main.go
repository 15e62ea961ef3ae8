// go-redis as it comes. See ../Clients.slow.test.ts.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

const release = `if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end`

var ctx = context.Background()

// list is what came, or what should have come.
type list = []any

func check(name string, work func() (got, expected any, err error)) {
	got, expected, err := work()
	if err != nil {
		fmt.Printf("%s: %s\n", name, err)
	} else if came, should := fmt.Sprint(got), fmt.Sprint(expected); came != should {
		fmt.Printf("%s: %s, not %s\n", name, came, should)
	} else {
		fmt.Printf("%s: ok\n", name)
	}
}

func main() {
	mode := os.Args[2]
	options := redis.Options{Addr: "127.0.0.1:" + os.Args[1]}
	if mode != "stalled" {
		// A busy machine may take its time.
		options.DialTimeout, options.ReadTimeout, options.WriteTimeout = time.Hour, time.Hour, time.Hour
	}
	client := redis.NewClient(&options)
	// Of what can't have this value: the error.
	valueOf := func(key string) any {
		value, err := client.Get(ctx, key).Result()
		if err != nil {
			return err
		}
		return value
	}

	if mode == "stalled" {
		check("a lock taken while no majority answers", func() (any, any, error) {
			taken, err := client.SetNX(ctx, fmt.Sprintf("stalled %d", os.Getpid()), "mine", 0).Result()
			// If not, it may be ours.
			return taken || err != nil, true, nil
		})
		fmt.Println("end")
		return
	}
	check("strings", func() (any, any, error) {
		err := client.Set(ctx, "k", "a value, ä", 0).Err()
		return list{valueOf("k"), client.Del(ctx, "k", "none").Val(), valueOf("k")}, list{"a value, ä", 1, redis.Nil}, err
	})
	check("SET NX", func() (any, any, error) {
		first, err := client.SetNX(ctx, "lock", "a", 0).Result()
		return list{first, client.SetNX(ctx, "lock", "b", 0).Val()}, list{true, false}, err
	})
	check("a lock is released by its holder", func() (any, any, error) {
		script := redis.NewScript(release)
		wrong, err := script.Run(ctx, client, []string{"lock"}, "b").Int()
		if err != nil {
			return nil, nil, err
		}
		right, err := script.Run(ctx, client, []string{"lock"}, "a").Int()
		return list{wrong, right, valueOf("lock")}, list{0, 1, redis.Nil}, err
	})
	check("a pipeline", func() (any, any, error) {
		_, err := client.Pipelined(ctx, func(p redis.Pipeliner) error {
			p.Set(ctx, "p1", "v", 0)
			p.Set(ctx, "p2", "v", 0)
			return nil
		})
		return valueOf("p2"), "v", err
	})
	check("a transaction takes effect at one moment", func() (any, any, error) {
		_, err := client.TxPipelined(ctx, func(p redis.Pipeliner) error {
			p.Set(ctx, "t1", "v", 0)
			p.Set(ctx, "t2", "w", 0)
			return nil
		})
		return client.MGet(ctx, "t1", "t2").Val(), list{"v", "w"}, err
	})
	check("a transaction is refused when a watched key has changed", func() (any, any, error) {
		watched := func(change func()) error {
			return client.Watch(ctx, func(tx *redis.Tx) error {
				change()
				_, err := tx.TxPipelined(ctx, func(p redis.Pipeliner) error {
					p.Set(ctx, "w", "mine", 0)
					return nil
				})
				return err
			}, "w")
		}
		err := watched(func() {})
		refused := watched(func() { client.Set(ctx, "w", "another", 0) })
		return list{refused, valueOf("w")}, list{redis.TxFailedErr, "another"}, err
	})
	check("counters", func() (any, any, error) {
		client.Del(ctx, "c")
		first, err := client.Incr(ctx, "c").Result()
		return list{first, client.IncrBy(ctx, "c", 41).Val(), client.DecrBy(ctx, "c", 2).Val()}, list{1, 42, 40}, err
	})
	check("several keys at once, and all of them", func() (any, any, error) {
		pairs := map[string]any{}
		for n := range 30 {
			pairs[fmt.Sprintf("several %d", n)] = n
		}
		if err := client.MSet(ctx, pairs).Err(); err != nil {
			return nil, nil, err
		}
		found := 0
		keys := client.Scan(ctx, 0, "several *", 0).Iterator()
		for keys.Next(ctx) {
			if _, there := pairs[keys.Val()]; there {
				found++
			}
		}
		return found, 30, keys.Err()
	})
	check("keys that end, and a lock with a time limit", func() (any, any, error) {
		client.Del(ctx, "e", "limited")
		if err := client.Set(ctx, "e", "v", 10_000*time.Second).Err(); err != nil {
			return nil, nil, err
		}
		left := client.TTL(ctx, "e").Val()
		first, err := client.SetNX(ctx, "limited", "a", time.Hour).Result()
		if err != nil {
			return nil, nil, err
		}
		taken := list{first, client.SetNX(ctx, "limited", "b", time.Hour).Val(), client.Del(ctx, "limited").Val()}
		short := client.SetNX(ctx, "limited", "a", 300*time.Millisecond).Val()
		for ended := false; !ended; time.Sleep(50 * time.Millisecond) {
			if ended, err = client.SetNX(ctx, "limited", "c", time.Hour).Result(); err != nil {
				return nil, nil, err
			}
		}
		return list{left > 9_000*time.Second && left <= 10_000*time.Second, taken, short}, list{true, list{true, false, 1}, true}, nil
	})
	check("ends on conditions, and a lock with a token", func() (any, any, error) {
		client.Del(ctx, "x", "report")
		client.Set(ctx, "x", "v", 0)
		first, err := client.ExpireNX(ctx, "x", 10_000*time.Second).Result()
		if err != nil {
			return nil, nil, err
		}
		changed := list{first, client.ExpireGT(ctx, "x", 5_000*time.Second).Val(), client.ExpireLT(ctx, "x", 5_000*time.Second).Val()}
		left := client.ExpireTime(ctx, "x").Val() - time.Duration(time.Now().Unix())*time.Second
		lock := func() *redis.Cmd { return client.Do(ctx, "LOCKSTEP.LOCK", "report", 600_000) }
		token, err := lock().Int()
		if err != nil {
			return nil, nil, err
		}
		again := lock().Err()
		released, err := client.Do(ctx, "DELEX", "report", "IFEQ", token).Int()
		if err != nil {
			return nil, nil, err
		}
		next, err := lock().Int()
		return list{changed, left > 0 && left <= 5_001*time.Second, again, released, next > token},
			list{list{true, false, true}, true, redis.Nil, 1, true}, err
	})
	check("another database is refused, and nothing is written", func() (any, any, error) {
		another := options
		another.DB = 1
		err := redis.NewClient(&another).Set(ctx, "elsewhere", "v", 0).Err()
		return list{err != nil, valueOf("elsewhere")}, list{true, redis.Nil}, nil
	})
	check("2,000 keys at once", func() (any, any, error) {
		keys := make([]string, 2000)
		for n := range keys {
			keys[n] = fmt.Sprintf("m%d", n)
		}
		client.Set(ctx, "m7", "v", 0)
		count, err := client.Del(ctx, keys...).Result()
		return count, 1, err
	})
	fmt.Println("end")
}
