module sample

go 1.15
