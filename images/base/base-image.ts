// The cloud image that Packer starts from.

export interface BaseImage {
  readonly file: string
  readonly sha256: string
  /** Its origin, for the manifest. */
  readonly source: string
  /** Whether the node's packages are installed in it, so that the build's guest needs no archive. */
  readonly hasPackages: boolean
}
