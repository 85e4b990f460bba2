all: pi-c pi-fortran

pi-c: pi.c
	mpicc -O2 -o $@ $<

pi-fortran: pi.f90
	mpifort -O2 -o $@ $<
