package lockstep

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"strings"
)

// labMessage is a request or a reply of the course's labrpc.
type labMessage struct {
	method  string
	encoded []byte
	text    string
}

// Like labrpc, the adapter ignores errors of gob.
func encode(method, title string, body any) labMessage {
	var encoded bytes.Buffer
	gob.NewEncoder(&encoded).Encode(body)
	return labMessage{method, encoded.Bytes(), title + " " + summary(reflect.ValueOf(body))}
}

func (message labMessage) decode(into any) {
	gob.NewDecoder(bytes.NewReader(message.encoded)).Decode(into)
}

// labPeers makes the slice of *labrpc.ClientEnd for Make. The build's overlay adds the field Lockstep to ClientEnd, and
// redirects Call to it.
func labPeers(sliceType reflect.Type, life *Life, handle func(from int, request any) any) reflect.Value {
	peers := reflect.MakeSlice(sliceType, life.Servers, life.Servers)
	for peer := range life.Servers {
		end := reflect.New(sliceType.Elem().Elem())
		peers.Index(peer).Set(end)
		hook := end.Elem().FieldByName("Lockstep")
		if !hook.IsValid() {
			giveUp("lockstep.Lab needs the build of `lockstep drive DIRECTORY`")
		}
		hook.Set(reflect.ValueOf(func(name string, args, reply any) bool {
			_, method, _ := strings.Cut(name, ".")
			request := encode(method, method, args)
			if peer+1 == life.ID {
				handle(life.ID, request).(labMessage).decode(reply)
				return true
			}
			response, ok := life.Call(peer+1, request)
			if ok {
				response.(labMessage).decode(reply)
			}
			return ok
		}))
	}
	return peers
}

func (message labMessage) dispatch(raft reflect.Value) labMessage {
	handler := raft.MethodByName(message.method)
	if !handler.IsValid() {
		giveUp("a peer calls %s, but %v has no such method", message.method, raft.Type())
	}
	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	message.decode(args.Interface())
	handler.Call([]reflect.Value{args.Elem(), reply})
	return encode(message.method, message.method+" reply", reply.Interface())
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
