"""When a volume's files change their owner, and when an image's groups are dropped."""

from ..controller.common import Object
from ..controller.manifests import groups_policy
from ..controller.ownership import needs_old_owner


def pod(uid: int, phase: str = "Running") -> Object:
    spec = {
        "securityContext": {"runAsUser": 20001},
        "containers": [{}, {"securityContext": {"runAsUser": uid}}],
        "volumes": [
            {"name": "a", "persistentVolumeClaim": {"claimName": "data"}},
            {"name": "b", "ephemeral": {}},
        ],
    }
    return {"metadata": {"name": "db"}, "spec": spec, "status": {"phase": phase}}


def test_files_keep_their_owner_while_a_pod_uses_them_under_another_uid() -> None:
    assert needs_old_owner(pod(999), "data", 20001)
    assert needs_old_owner(pod(999), "db-b", 20001)
    assert not needs_old_owner(pod(999), "other", 20001)
    assert not needs_old_owner(pod(999, "Succeeded"), "data", 20001)
    assert not needs_old_owner(pod(20001), "data", 20001)


def test_the_groups_of_an_image_are_dropped_unless_a_ready_node_cannot_do_that() -> None:
    ready = {"conditions": [{"type": "Ready", "status": "True"}]}
    new = {"status": {**ready, "features": {"supplementalGroupsPolicy": True}}}
    old, starting = {"status": ready}, {"status": {"conditions": []}}
    assert groups_policy([new, starting]) == "Strict"
    assert groups_policy([new, old]) == groups_policy([starting]) == "Merge"
