package lockstep

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"strings"
	"unsafe"
)

// labMessage is a request or a reply of the course's labrpc.
type labMessage struct {
	method  string
	args    reflect.Value
	encoded []byte
	text    string
}

// labPeers makes the slice of *labrpc.ClientEnd for Make. ClientEnd.Call writes each request to a private channel, which
// labrpc's network would read. The adapter reads that channel instead, so labrpc stays unchanged.
func labPeers(sliceType reflect.Type, life *Life, handle func(from int, request any) any) reflect.Value {
	peers := reflect.MakeSlice(sliceType, life.Servers, life.Servers)
	for peer := range life.Servers {
		end := reflect.New(sliceType.Elem().Elem())
		requests := privateField(end, "ch")
		requests.Set(reflect.MakeChan(requests.Type(), 0))
		peers.Index(peer).Set(end)
		call := func(request any) (any, bool) {
			if peer+1 == life.ID {
				return handle(life.ID, request), true
			}
			return life.Call(peer+1, request)
		}
		go func() {
			for received := range requests.Seq() {
				reqMsg := reflect.New(received.Type())
				reqMsg.Elem().Set(received)
				go forward(reqMsg, call)
			}
		}()
	}
	return peers
}

func forward(reqMsg reflect.Value, call func(request any) (reply any, ok bool)) {
	_, method, _ := strings.Cut(privateField(reqMsg, "svcMeth").String(), ".")
	args := reflect.New(privateField(reqMsg, "argsType").Interface().(reflect.Type))
	// Like labrpc, the adapter ignores errors of gob.
	gob.NewDecoder(bytes.NewReader(privateField(reqMsg, "args").Bytes())).DecodeValue(args)
	replyCh := privateField(reqMsg, "replyCh")
	replyMsg := reflect.New(replyCh.Type().Elem())
	if reply, ok := call(labMessage{method: method, args: args.Elem(), text: method + " " + summary(args)}); ok {
		privateField(replyMsg, "ok").SetBool(true)
		privateField(replyMsg, "reply").SetBytes(reply.(labMessage).encoded)
	}
	replyCh.Send(replyMsg.Elem())
}

func (request labMessage) dispatch(raft reflect.Value) labMessage {
	handler := raft.MethodByName(request.method)
	if !handler.IsValid() {
		giveUp("a peer calls %s, but %v has no such method", request.method, raft.Type())
	}
	reply := reflect.New(handler.Type().In(1).Elem())
	handler.Call([]reflect.Value{request.args, reply})
	var encoded bytes.Buffer
	gob.NewEncoder(&encoded).EncodeValue(reply)
	return labMessage{encoded: encoded.Bytes(), text: request.method + " reply " + summary(reply)}
}

func privateField(pointer reflect.Value, name string) reflect.Value {
	field := pointer.Elem().FieldByName(name)
	if !field.IsValid() {
		giveUp("%v has no field %s: the adapter needs the labrpc of 2022 to 2025", pointer.Type().Elem(), name)
	}
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
}

// summary prints a message with its field names, and with only the length of each slice.
func summary(value reflect.Value) string {
	switch value.Kind() {
	case reflect.Invalid:
		return "nil"
	case reflect.Pointer, reflect.Interface:
		return summary(value.Elem())
	case reflect.Slice, reflect.Map:
		return fmt.Sprintf("[%d]", value.Len())
	case reflect.Struct:
		var fields []string
		for n := range value.NumField() {
			if field := value.Type().Field(n); field.IsExported() {
				fields = append(fields, field.Name+":"+summary(value.Field(n)))
			}
		}
		return "{" + strings.Join(fields, " ") + "}"
	}
	return fmt.Sprint(value)
}
