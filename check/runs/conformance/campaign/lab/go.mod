module lockstep/conformance/lab

go 1.26
