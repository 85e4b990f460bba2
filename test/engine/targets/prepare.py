"""Rewrites Ansible's integration targets so that one run shows every difference.

    prepare.py FOLDER TARGET...

Each task's name gets its original place, as `[copy/tasks/main.yml:12]`. Each condition of an assert
becomes a task of its own, so that one about wording hides no other. A task that is expected to pass
has `!` after its place, and its failure is ignored.
"""

import sys
from pathlib import Path

import yaml
from yaml import MappingNode, ScalarNode, SequenceNode

NOT_TASKS = {"handlers", "vars", "defaults", "meta", "files", "templates", "host_vars"}
ASSERT = {"assert", "ansible.builtin.assert"}
STATIC = {"import_tasks", "import_role", "import_playbook", "meta"}


def text(value, tag="str"):
    return ScalarNode(f"tag:yaml.org,2002:{tag}", value, style='"' if tag == "str" else None)


def key(name):
    return ScalarNode("tag:yaml.org,2002:str", name)


def mapping(pairs):
    return MappingNode("tag:yaml.org,2002:map", pairs, flow_style=False)


def fields(node):
    """A mapping's entries by name, with those that `<<` merges in."""
    own = {name.value: value for name, value in node.value}
    merged = own.pop("<<", None)
    return {**fields(merged), **own} if isinstance(merged, MappingNode) else own


def without(node, *names):
    return [pair for pair in node.value if pair[0].value not in names]


def conditions(task):
    """Yields a copy of an assert for each of its conditions, with a suffix for its place."""
    own = fields(task)
    action = next((name for name in ASSERT if isinstance(own.get(name), MappingNode)), None)
    that = fields(own[action]).get("that") if action else None
    if "register" in own or not isinstance(that, SequenceNode):
        yield task, ""
        return
    for number, condition in enumerate(that.value, 1):
        single = SequenceNode(that.tag, [condition], flow_style=False)
        arguments = mapping([*without(own[action], "that"), (key("that"), single)])
        yield mapping([*without(task, action), (key(action), arguments)]), f"#{number}"


def rewrite_task(task, file, is_rescued):
    own = fields(task)
    if "hosts" in own or "block" in own:
        for section in ("pre_tasks", "tasks", "post_tasks", "rescue", "always"):
            rewrite(own.get(section), file, is_rescued)
        rewrite(own.get("block"), file, is_rescued or "rescue" in own)
        return [task]
    if any(name.rpartition(".")[2] in STATIC for name in own):
        return [task]
    may_fail = is_rescued or "ignore_errors" in own
    title = own["name"].value if isinstance(own.get("name"), ScalarNode) else ""
    result = []
    for each, suffix in [(task, "")] if may_fail else conditions(task):
        place = f"[{file}:{task.start_mark.line + 1}{suffix}]{'' if may_fail else '!'}"
        pairs = [(key("name"), text(f"{place} {title}")), *without(each, "name")]
        if not may_fail:
            pairs.append((key("ignore_errors"), text("true", "bool")))
        result.append(mapping(pairs))
    return result


def is_task_list(node):
    return isinstance(node, SequenceNode) and all(isinstance(n, MappingNode) for n in node.value)


def rewrite(tasks, file, is_rescued=False):
    if is_task_list(tasks):
        tasks.flow_style = False
        tasks.value = [new for old in tasks.value for new in rewrite_task(old, file, is_rescued)]


def unshared(node):
    """A copy that needs no anchors, so that a task can be replaced without breaking another."""
    if isinstance(node, ScalarNode):
        return ScalarNode(node.tag, node.value, style=node.style)
    if isinstance(node, SequenceNode):
        items = [unshared(item) for item in node.value]
    else:
        items = [(unshared(name), unshared(value)) for name, value in node.value]
    return type(node)(node.tag, items, flow_style=node.flow_style)


def main(folder, *targets):
    for path in (path for target in targets for path in Path(folder, target).rglob("*.y*ml")):
        relative = path.relative_to(folder)
        if path.is_symlink() or not path.is_file() or NOT_TASKS & set(relative.parts):
            continue
        try:
            root = yaml.compose(path.read_bytes(), yaml.CSafeLoader)
        except yaml.YAMLError:
            continue  # Invalid on purpose.
        if is_task_list(root):
            rewrite(root, relative)
            path.write_text(yaml.serialize(unshared(root), width=1_000_000, allow_unicode=True))


main(*sys.argv[1:])
