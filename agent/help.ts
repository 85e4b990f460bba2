// Renders the users' manual to the HTML fragments that the hub serves as "Help".
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Marked, type Token } from 'marked'
import { gfmHeadingId } from 'marked-gfm-heading-id'

/** Returns the files by name: NAME.html for each page, and the images that the pages show. */
export function renderHelp(folder: string): Map<string, Buffer> {
  const pages = readdirSync(folder).filter((name) => /^[\w-]+\.md$/.test(name))
  const files = new Map<string, Buffer>()
  const walkTokens = (token: Token): void => {
    if (token.type !== 'link' && token.type !== 'image') return
    const href = String(token.href)
    const [path = ''] = href.split('#')
    if (/^images\/[\w-]+\.png$/.test(path)) files.set(path, readFileSync(join(folder, path)))
    else if (pages.includes(path)) token.href = href.replace('.md', '.html')
    else if (path !== '')
      throw new Error(`${folder} links to ${href}, which the hub does not serve`)
  }
  const marked = new Marked(gfmHeadingId(), { walkTokens })
  for (const page of pages) {
    const html = marked
      .parse(readFileSync(join(folder, page), 'utf8'), { async: false })
      // As on the hub's other pages: on a phone a table scrolls, and the page does not.
      .replaceAll('<table>', '<div class="table-responsive" tabindex="0"><table>')
      .replaceAll('</table>\n', '</table>\n</div>')
    files.set(page.replace('.md', '.html'), Buffer.from(html))
  }
  return files
}
