// Saves each mark as it is typed, one request at a time, and moves on by keyboard.
const forms = [...document.querySelectorAll('form[data-student]')]
const unsaved = new Set()
// By form, what its last save had. Enter also causes a change event.
const asked = new Map()
let queue = Promise.resolve()

const typed = (form) => JSON.stringify([form.points.value, form.comment.value])

const report = (form, text, isProblem = false) => {
  form.state.value = text
  form.state.classList.toggle('text-danger', isProblem)
}

const send = async (form) => {
  if (!unsaved.has(form)) return
  const [sent, body] = [typed(form), new URLSearchParams(new FormData(form))]
  const reply = await fetch(location.pathname, { method: 'POST', body, redirect: 'error' })
  const mark = await reply.json()
  if (!reply.ok) return report(form, `Not saved: ${mark.error}`, true)
  if (!mark.is_saved) {
    const theirs = `${mark.points || 'no'} points and the comment "${mark.comment}"`
    form.dataset.theirs = mark.seen
    return report(form, `Not saved: another teacher gave ${theirs}. Enter replaces that.`, true)
  }
  form.seen.value = mark.seen
  if (typed(form) !== sent) return
  unsaved.delete(form)
  report(form, mark.is_waiting ? 'Saved without points' : 'Saved')
}

const save = (form) => {
  asked.set(form, typed(form))
  unsaved.add(form)
  report(form, 'Saving…')
  const failure = 'Not saved: the hub did not answer. Enter tries again.'
  queue = queue.then(() => send(form)).catch(() => report(form, failure, true))
}

const goTo = (form) => {
  if (!form) return document.getElementById('next').focus()
  form.points.focus({ preventScroll: true })
  form.points.select()
  form.scrollIntoView({ block: 'nearest' })
}

for (const [at, form] of forms.entries()) {
  form.addEventListener('input', () => unsaved.add(form))
  form.addEventListener('change', () => asked.get(form) !== typed(form) && save(form))
  form.addEventListener('keydown', (event) => {
    const isNewLine = event.shiftKey && event.target === form.comment
    if (event.key !== 'Enter' || isNewLine || event.isComposing) return
    event.preventDefault()
    form.seen.value = form.dataset.theirs ?? form.seen.value
    delete form.dataset.theirs
    if (unsaved.has(form) || (form.points.value && 'waiting' in form.points.dataset)) save(form)
    goTo(forms[at + 1])
  })
}

const fitFrames = () => {
  for (const frame of document.querySelectorAll('iframe.answer')) {
    frame.style.height = `${frame.contentDocument.documentElement.offsetHeight + 2}px`
  }
}
addEventListener('resize', fitFrames)
addEventListener('load', () => {
  fitFrames()
  const first = forms.find((form) => 'waiting' in form.points.dataset) ?? forms[0]
  if (document.activeElement === document.body) goTo(first)
})
addEventListener('beforeunload', (event) => unsaved.size > 0 && event.preventDefault())
document.getElementById('next').addEventListener('click', (event) => {
  event.preventDefault()
  queue = queue.then(() => location.assign(event.target.href))
})
