import io
import json
import tarfile

import pytest
from cluster_os.system import Failure

from ..controller.archives import copy_renamed
from ..controller.namespaces import User
from ..controller.user_images import requests_in

NAME = "localhost/user-a/app:1"
DOCKER = {"Config": "c", "Layers": ["l"], "RepoTags": ["localhost/base:1"], "repotags": ["x:1"]}
OCI = {"mediaType": "m", "digest": "d", "size": 1, "annotations": {"io.containerd.image.name": "x"}}


def copied(files):
    source, target = io.BytesIO(), io.BytesIO()
    with tarfile.open(fileobj=source, mode="w:gz") as tar:
        for name, value in files.items():
            info, data = tarfile.TarInfo(name), json.dumps(value).encode()
            info.size = len(data)
            tar.addfile(info, io.BytesIO(data))
    copy_renamed(io.BytesIO(source.getvalue()), target, NAME)
    with tarfile.open(fileobj=io.BytesIO(target.getvalue())) as tar:
        return {each.name: json.load(tar.extractfile(each)) for each in tar}


def test_the_image_has_no_name_but_the_given_one():
    files = {"./l": 1, "x/../manifest.json": [DOCKER], "index.json": {"manifests": [OCI, OCI]}}
    assert copied(files) == {
        "l": 1,
        "manifest.json": [{"Config": "c", "Layers": ["l"], "RepoTags": [NAME]}],
        "index.json": {
            "schemaVersion": 2,
            "manifests": [OCI | {"annotations": {"io.containerd.image.name": NAME}}],
        },
    }


@pytest.mark.parametrize(
    "files, message",
    [
        ({"notes": 1}, "not an OCI"),
        ({"index.json": [1]}, "not an OCI"),
        ({"manifest.json": []}, "no image"),
        ({"manifest.json": [DOCKER, DOCKER | {"Config": "other"}]}, "several images"),
    ],
)
def test_other_archives_are_refused(files, message):
    with pytest.raises(Failure, match=message):
        copied(files)


def test_only_requests_of_users_with_a_plain_name_count():
    def item(namespace, name, file="/shared/home/a/x.tar"):
        metadata = {"namespace": namespace, "creationTimestamp": "", "uid": "1"}
        return {"metadata": metadata, "data": {"name": name, "file": file}}

    items = [
        item("user-a", "app:1"),
        item("user-a", "../base:1"),
        item("user-a", "key:1", "/etc/shadow"),
        item("user-gone", "app:1"),
    ]
    assert list(requests_in(items, [User("a", 20000)])) == [NAME]
