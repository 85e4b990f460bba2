/* Computes pi as the integral of 4 / (1 + x^2) from 0 to 1. Each rank takes a share of the steps. */
#include <mpi.h>
#include <stdio.h>

#define STEPS 1000000

int main(int argc, char **argv) {
  int rank, size, length;
  char node[MPI_MAX_PROCESSOR_NAME];
  double share = 0, pi;

  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  MPI_Get_processor_name(node, &length);
  for (int step = rank; step < STEPS; step += size) {
    double x = (step + 0.5) / STEPS;
    share += 4 / (1 + x * x) / STEPS;
  }
  MPI_Allreduce(&share, &pi, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  printf("C: rank %d of %d on %s: pi is %.8f\n", rank, size, node, pi);
  MPI_Finalize();
  return 0;
}
