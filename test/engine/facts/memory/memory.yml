- name: rounds each number down before it is added
  fact: memory
  printed: "MemTotal:       2047 kB\nMemFree:        1023 kB\nBuffers:        1025 kB\nCached:         1025 kB\nSwapCached:     0 kB\nSwapTotal:      4096 kB\nSwapFree:       1024 kB\n"
  facts:
    {
      ansible_memtotal_mb: 1,
      ansible_memfree_mb: 0,
      ansible_swaptotal_mb: 4,
      ansible_swapfree_mb: 1,
      ansible_memory_mb:
        {
          real: { total: 1, used: 1, free: 0 },
          nocache: { free: 2, used: -1 },
          swap: { total: 4, free: 1, used: 3, cached: 0 },
        },
    }
