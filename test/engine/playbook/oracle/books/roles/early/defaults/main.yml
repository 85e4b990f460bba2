early_word: outer
