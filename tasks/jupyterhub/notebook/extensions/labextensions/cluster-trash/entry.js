// The trash's entries in the file browser's menu. JupyterLab loads an extension as a container with
// `init` and `get`, which this file is without a build step.
;(() => {
  const NEEDED = ['apputils', 'coreutils', 'filebrowser', 'services']
  let shared

  async function load(name) {
    const [provided] = Object.values(shared[`@jupyterlab/${name}`])
    return (await provided.get())()
  }

  async function ask(ServerConnection, method, query = {}) {
    const settings = ServerConnection.makeSettings()
    const url = `${settings.baseUrl}api/cluster-trash?${new URLSearchParams(query)}`
    const response = await ServerConnection.makeRequest(url, { method }, settings)
    if (!response.ok) throw await ServerConnection.ResponseError.create(response)
    return (await response.json()).path
  }

  function plugin([apputils, { PageConfig }, { IDefaultFileBrowser }, { ServerConnection }]) {
    const { Dialog, Notification, showDialog, showErrorMessage } = apputils

    async function activate(app, browser) {
      const trash = await ask(ServerConnection, 'GET')
      const isInside = (path) => `${path}/`.startsWith(`${trash}/`)
      const selected = () => [...browser.selectedItems()].map(({ path }) => path)
      const add = (label, isVisible, work) => {
        const command = `cluster-trash:${label}`
        const execute = () =>
          work()
            .catch((error) => showErrorMessage(label, error))
            .then(() => browser.model.refresh())
        app.commands.addCommand(command, { label, isVisible, execute })
        app.contextMenu.addItem({ command, selector: '.jp-DirListing-item[data-isdir]', rank: -1 })
      }
      add(
        'Restore',
        () => isInside(browser.model.path) && selected().length > 0,
        async () => {
          for (const path of selected()) {
            const restored = await ask(ServerConnection, 'POST', { path })
            Notification.success(`Restored ${restored}`, { autoClose: 8000 })
          }
        },
      )
      add(
        'Empty Trash',
        () => isInside(browser.model.path) || selected().includes(trash),
        async () => {
          const { button } = await showDialog({
            title: 'Empty Trash',
            body: 'Permanently delete everything in the trash?',
            buttons: [Dialog.cancelButton(), Dialog.warnButton({ label: 'Empty Trash' })],
          })
          if (!button.accept) return
          if (isInside(browser.model.path)) await browser.model.cd(`/${trash}`)
          await app.serviceManager.contents.delete(trash)
        },
      )
      // The dialog of Delete then says whether it is permanent.
      browser.selectionChanged.connect(() =>
        PageConfig.setOption('delete_to_trash', String(!selected().some(isInside))),
      )
    }

    return { id: 'cluster-trash:menu', autoStart: true, requires: [IDefaultFileBrowser], activate }
  }

  const containers = (window['_JUPYTERLAB'] ??= {})
  containers['cluster-trash'] = {
    init(scope) {
      shared = scope
    },
    async get() {
      const module = { __esModule: true, default: plugin(await Promise.all(NEEDED.map(load))) }
      return () => module
    },
  }
})()
