! Computes pi as the integral of 4 / (1 + x^2) from 0 to 1. Each rank takes a share of the steps.
program compute_pi
  use mpi_f08
  implicit none
  integer, parameter :: steps = 1000000
  integer :: rank, ranks, length, step
  character(len=MPI_MAX_PROCESSOR_NAME) :: node
  double precision :: x, share, pi

  call MPI_Init()
  call MPI_Comm_rank(MPI_COMM_WORLD, rank)
  call MPI_Comm_size(MPI_COMM_WORLD, ranks)
  call MPI_Get_processor_name(node, length)
  share = 0
  do step = rank, steps - 1, ranks
    x = (step + 0.5d0) / steps
    share = share + 4 / (1 + x * x) / steps
  end do
  call MPI_Allreduce(share, pi, 1, MPI_DOUBLE_PRECISION, MPI_SUM, MPI_COMM_WORLD)
  print '(a, i0, a, i0, 3a, f10.8)', 'Fortran: rank ', rank, ' of ', ranks, ' on ', &
    node(1:length), ': pi is ', pi
  call MPI_Finalize()
end program compute_pi
