module lockstep

go 1.27
