// The seed of every property test. It is fixed, so that a run means the same on every machine; the
// soak sets SEED to look further.
export const DEFAULT_SEED = 7

export const seed = Number(process.env['SEED'] || DEFAULT_SEED)
