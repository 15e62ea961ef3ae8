package main

import (
	"encoding/json"
	"hash/maphash"
	"maps"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"
)

// The models of bench/ownModel/models.ts, each with a hash.
var ownModels = map[string]porcupine.Model{
	"register":   typed(absent, stepRegister, same[int], func(n int) uint64 { return mix(0, n) }),
	"appends":    typed("", stepAppends, same[string], hashText),
	"bank":       typed(accounts{"a": 20, "b": 20, "c": 20, "d": 20, "e": 20}, stepBank, maps.Equal[accounts, accounts], hashAccounts),
	"set":        typed([]int{}, stepSet, slices.Equal[[]int], hashNumbers),
	"queue":      typed([]int{}, stepQueue, slices.Equal[[]int], hashNumbers),
	"stack":      typed([]int{}, stepStack, slices.Equal[[]int], hashNumbers),
	"priorities": typed([]int{}, stepPriorities, slices.Equal[[]int], hashNumbers),
	"capped":     typed([]int{}, stepCapped, slices.Equal[[]int], hashNumbers),
	"orders":     typed(article{}, stepOrders, same[article], func(a article) uint64 { return mix(mix(0, a.Stock), a.Version) }),
	"inbox":      typed([]message{}, stepInbox, slices.Equal[[]message], hashMessages),
	"pool":       withChoices(stepPool),
	"cache":      withChoices(stepCache),
}

type message struct {
	From string
	Id   int
}

type article struct{ Stock, Version int }

type accounts map[string]int

// datum is an argument or an output. Its JSON type selects the field, and null is the number `absent`.
type datum struct {
	number int
	text   string
	yes    bool
	list   []int
	object struct {
		article
		From, To string
		Amount   int
		Id       int
	}
}

func (d *datum) UnmarshalJSON(text []byte) error {
	switch text[0] {
	case '"':
		return json.Unmarshal(text, &d.text)
	case 't', 'f':
		return json.Unmarshal(text, &d.yes)
	case '[':
		return json.Unmarshal(text, &d.list)
	case '{':
		return json.Unmarshal(text, &d.object)
	}
	d.number = absent
	return json.Unmarshal(text, &d.number)
}

type ownCall struct {
	Op, Key       string
	Value, Output datum
	Call          int64
	Return        *int64
}

func (c *ownCall) mayReturn(n int) bool    { return c.Return == nil || c.Output.number == n }
func (c *ownCall) mayReport(yes bool) bool { return c.Return == nil || c.Output.yes == yes }

// ownKeys reads a JSON array of histories, and returns the operations of each key of each history.
func ownKeys(text []byte) (keys [][]porcupine.Operation) {
	var histories [][]*ownCall
	must(json.Unmarshal(text, &histories))
	for _, calls := range histories {
		at := map[string]int{}
		for _, c := range calls {
			if _, known := at[c.Key]; !known {
				at[c.Key] = len(keys)
				keys = append(keys, nil)
			}
			x := porcupine.Operation{Input: c, Call: c.Call, Return: math.MaxInt64}
			if c.Return != nil {
				x.Return = *c.Return
			}
			keys[at[c.Key]] = append(keys[at[c.Key]], x)
		}
	}
	return keys
}

// A step returns nil for an unchanged state, which then needs no allocation.
func typed[S any](init S, step func(S, *ownCall) (bool, any), equal func(S, S) bool, hash func(S) uint64) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return init },
		Step: func(state, input, _ any) (bool, any) {
			ok, next := step(state.(S), input.(*ownCall))
			if next == nil {
				return ok, state
			}
			return ok, next
		},
		Equal: func(a, b any) bool { return equal(a.(S), b.(S)) },
		Hash:  func(state any) uint64 { return hash(state.(S)) },
	}
}

// A step returns all possible next states. Each is a sorted set.
func withChoices(step func([]int, *ownCall) []any) porcupine.Model {
	model := porcupine.NondeterministicModel{
		Init:  func() []any { return []any{[]int{}} },
		Step:  func(state, input, _ any) []any { return step(state.([]int), input.(*ownCall)) },
		Equal: func(a, b any) bool { return slices.Equal(a.([]int), b.([]int)) },
		Hash:  func(state any) uint64 { return hashNumbers(state.([]int)) },
	}
	return model.ToModel()
}

func stepRegister(state int, c *ownCall) (bool, any) {
	switch {
	case c.Op == "read":
		return c.mayReturn(state), nil
	case c.Op == "write":
		return true, c.Value.number
	case state == c.Value.list[0]:
		return c.mayReport(true), c.Value.list[1]
	}
	return c.mayReport(false), nil
}

func stepAppends(state string, c *ownCall) (bool, any) {
	switch c.Op {
	case "put":
		return true, c.Value.text
	case "append":
		return true, state + c.Value.text
	}
	return c.Return == nil || c.Output.text == state, nil
}

func stepBank(state accounts, c *ownCall) (bool, any) {
	if c.Op == "balance" {
		return c.mayReturn(state[c.Value.text]), nil
	}
	t := c.Value.object
	covered := state[t.From] >= t.Amount
	if ok := c.mayReport(covered); !ok || !covered {
		return ok, nil
	}
	next := maps.Clone(state)
	next[t.From] -= t.Amount
	next[t.To] += t.Amount
	return true, next
}

func stepSet(state []int, c *ownCall) (bool, any) {
	if c.Op == "size" {
		return c.mayReturn(len(state)), nil
	}
	i, found := slices.BinarySearch(state, c.Value.number)
	switch {
	case !c.mayReport(found):
		return false, nil
	case c.Op == "add" && !found:
		return true, slices.Insert(slices.Clip(state), i, c.Value.number)
	case c.Op == "remove" && found:
		return true, slices.Delete(slices.Clone(state), i, i+1)
	}
	return true, nil
}

func stepQueue(state []int, c *ownCall) (bool, any) {
	switch {
	case c.Op == "enqueue":
		return true, append(slices.Clip(state), c.Value.number)
	case len(state) == 0:
		return c.mayReturn(absent), nil
	case !c.mayReturn(state[0]):
		return false, nil
	}
	return true, state[1:]
}

func stepStack(state []int, c *ownCall) (bool, any) {
	switch {
	case c.Op == "push":
		return true, append(slices.Clip(state), c.Value.number)
	case len(state) == 0:
		return c.mayReturn(absent), nil
	case !c.mayReturn(state[len(state)-1]):
		return false, nil
	}
	return true, state[:len(state)-1]
}

func stepPriorities(state []int, c *ownCall) (bool, any) {
	if c.Op != "enqueue" {
		return stepQueue(state, c)
	}
	job, i := c.Value.number, len(state)
	for i > 0 && state[i-1]%3 > job%3 {
		i--
	}
	return true, slices.Insert(slices.Clip(state), i, job)
}

func stepCapped(state []int, c *ownCall) (bool, any) {
	const capacity = 10
	if c.Op == "read" {
		return c.Return == nil || slices.Equal(c.Output.list, state), nil
	}
	return true, append(slices.Clip(state[max(0, len(state)+1-capacity):]), c.Value.number)
}

func stepOrders(state article, c *ownCall) (bool, any) {
	count := c.Value.number
	if c.Op == "restock" {
		count = -count
	}
	if c.Op == "get" || state.Stock < count {
		return c.Return == nil || c.Output.object.article == state, nil
	}
	next := article{state.Stock - count, state.Version + 1}
	if c.Return != nil && c.Output.object.article != next {
		return false, nil
	}
	return true, next
}

func stepInbox(state []message, c *ownCall) (bool, any) {
	switch {
	case c.Op == "send":
		return true, append(slices.Clip(state), message{c.Value.object.From, c.Value.object.Id})
	case len(state) == 0:
		return c.mayReturn(absent), nil
	case c.Return != nil && state[0] != message{c.Output.object.From, c.Output.object.Id}:
		return false, nil
	}
	return true, state[1:]
}

func stepPool(state []int, c *ownCall) (next []any) {
	switch {
	case c.Op == "add":
		return []any{withMember(state, c.Value.number)}
	case c.Op == "size":
		return keptIf(c.mayReturn(len(state)), state)
	case len(state) == 0:
		return keptIf(c.mayReturn(absent), state)
	}
	for i, n := range state {
		if c.mayReturn(n) {
			next = append(next, withoutItem(state, i))
		}
	}
	return next
}

func stepCache(state []int, c *ownCall) (next []any) {
	const cached = 4
	has := slices.Contains(state, c.Value.number)
	switch {
	case c.Op == "has":
		return keptIf(c.mayReport(has), state)
	case has || len(state) < cached:
		return []any{withMember(state, c.Value.number)}
	}
	for i := range state {
		next = append(next, withMember(withoutItem(state, i), c.Value.number))
	}
	return next
}

func keptIf(isAllowed bool, state []int) []any {
	if !isAllowed {
		return nil
	}
	return []any{state}
}

func withMember(state []int, n int) []int {
	i, found := slices.BinarySearch(state, n)
	if found {
		return state
	}
	return slices.Insert(slices.Clip(state), i, n)
}

func withoutItem(state []int, i int) []int { return slices.Delete(slices.Clone(state), i, i+1) }

func same[S comparable](a, b S) bool { return a == b }

var seed = maphash.MakeSeed()

func hashText(text string) uint64 { return maphash.String(seed, text) }

func mix(hash uint64, n int) uint64 { return (hash + uint64(n) + 1) * 0x9e3779b97f4a7c15 }

func hashNumbers(numbers []int) (hash uint64) {
	for _, n := range numbers {
		hash = mix(hash, n)
	}
	return hash
}

func hashMessages(messages []message) (hash uint64) {
	for _, m := range messages {
		hash = mix(hash^hashText(m.From), m.Id)
	}
	return hash
}

func hashAccounts(state accounts) (hash uint64) {
	for name, balance := range state {
		hash += hashText(name) * uint64(balance)
	}
	return hash
}
