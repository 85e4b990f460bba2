system: special
