module incumbent.invalid/incumbent

go 1.19
