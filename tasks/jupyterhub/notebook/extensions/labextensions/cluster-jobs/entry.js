// "Run as a job" saves a file, and opens the hub's form for it. labconfig puts the command into the
// notebook's toolbar and the menu Run. As cluster-trash, this is a container without a build step.
;(() => {
  const label = 'Run as a job'

  function activate(app) {
    const { hubHost = '', hubPrefix } = JSON.parse(
      document.getElementById('jupyter-config-data').textContent,
    )
    const selected = () => {
      const browser = [...app.shell.widgets('left')].find(({ id }) => id === 'filebrowser')
      return [...(browser?.selectedItems() ?? [])][0]?.path
    }
    const current = () => app.shell.currentWidget?.context?.path

    async function open(file) {
      // After the save, the browser might no longer allow a new tab.
      const tab = window.open()
      try {
        const isOpen = ({ context }) => context?.path === file && context.model.dirty
        await [...app.shell.widgets('main')].find(isOpen)?.context.save()
        const form = `${hubHost}${hubPrefix}cluster/run?${new URLSearchParams({ file })}`
        tab.location = new URL(form, location.href).href
      } catch {
        // JupyterLab has said why it could not save.
        tab?.close()
      }
    }

    for (const [name, fileOf] of Object.entries({ current, selected })) {
      app.commands.addCommand(`cluster-jobs:${name}`, {
        label,
        caption: 'Run it on the cluster, also after you have logged out',
        isVisible: () => Boolean(hubPrefix),
        isEnabled: () => name === 'selected' || Boolean(fileOf()),
        execute: () => open(fileOf()),
      })
    }
    const selector = '.jp-DirListing-item[data-isdir="false"]'
    app.contextMenu.addItem({ command: 'cluster-jobs:selected', selector, rank: 2 })
  }

  const plugin = { id: 'cluster-jobs:run', autoStart: true, activate }
  const containers = (window['_JUPYTERLAB'] ??= {})
  containers['cluster-jobs'] = {
    init() {},
    get: () => Promise.resolve(() => ({ __esModule: true, default: plugin })),
  }
})()
