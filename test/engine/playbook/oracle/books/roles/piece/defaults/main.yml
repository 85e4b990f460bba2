piece_given: default
