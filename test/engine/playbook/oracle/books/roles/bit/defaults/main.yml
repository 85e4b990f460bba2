bit_given: default
