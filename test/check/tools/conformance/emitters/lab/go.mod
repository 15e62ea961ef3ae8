module lockstep/conformance/lab-skeletons

go 1.15
