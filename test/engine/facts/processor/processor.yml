- name: counts sockets, cores and threads
  fact: processor
  printed: "\n== cpuinfo\nprocessor\t: 0\nvendor_id\t: GenuineIntel\nmodel name\t: Xeon\nphysical id\t: 0\nsiblings\t: 4\ncore id\t: 0\ncpu cores\t: 2\n\nprocessor\t: 1\nvendor_id\t: GenuineIntel\nmodel name\t: Xeon\nphysical id\t: 1\nsiblings\t: 4\ncore id\t: 0\ncpu cores\t: 2\n\n== nproc\n2\n"
  facts:
    {
      ansible_processor: ["0", GenuineIntel, Xeon, "1", GenuineIntel, Xeon],
      ansible_processor_count: 2,
      ansible_processor_cores: 2,
      ansible_processor_threads_per_core: 2,
      ansible_processor_vcpus: 8,
      ansible_processor_nproc: 2,
    }
- name: takes each processor for a socket where none is named
  fact: processor
  printed: "\n== cpuinfo\nprocessor\t: 0\nBogoMIPS\t: 50.00\n\nprocessor\t: 1\n\n== nproc\n2\n"
  facts:
    {
      ansible_processor: ["0", "1"],
      ansible_processor_count: 2,
      ansible_processor_cores: 1,
      ansible_processor_threads_per_core: 1,
      ansible_processor_vcpus: 2,
      ansible_processor_nproc: 2,
    }
