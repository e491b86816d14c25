"""Runs the scenario with httpx over HTTP/2. Needs SERVER, CA, TOKEN and WALK, the namespace to use."""
import json
import os

import httpx

maps = f"/api/v1/namespaces/{os.environ['WALK']}/configmaps"
large = "/api/v1/namespaces/large/configmaps"

with httpx.Client(
    http2=True,
    base_url=os.environ["SERVER"],
    verify=os.environ["CA"],
    headers={"Authorization": f"Bearer {os.environ['TOKEN']}"},
    timeout=60,
) as client:

    def patch(kind, body, **query):
        answer = client.patch(f"{maps}/a", params=query, content=body, headers={"Content-Type": f"application/{kind}"})
        return answer.raise_for_status() or answer.json()

    answer = client.get(large)
    print("protocol", answer.http_version)
    print("encoding", answer.headers["content-encoding"])
    items = answer.json()["items"]
    print("list", len(items), sum(len(item["data"]["text"]) for item in items))

    pages, following = [], ""
    while True:
        page = client.get(large, params={"limit": 100, "continue": following}).json()
        pages.append(len(page["items"]))
        following = page["metadata"].get("continue", "")
        if not following:
            break
    print("pages", *pages)

    version = client.get(maps).json()["metadata"]["resourceVersion"]
    with client.stream("GET", maps, params={"watch": True, "resourceVersion": version}) as stream:
        events, lines = [], stream.iter_lines()

        def follow():
            events.append(json.loads(next(lines))["type"])

        first = client.post(maps, json={"metadata": {"name": "a"}, "data": {"text": "1"}}).json()
        follow()
        patch("merge-patch+json", '{"data": {"merge": "1"}}')
        follow()
        patch("strategic-merge-patch+json", '{"data": {"strategic": "1"}}')
        follow()
        patch("json-patch+json", '[{"op": "add", "path": "/data/json", "value": "1"}]')
        follow()
        applied = patch("apply-patch+yaml", "{apiVersion: v1, kind: ConfigMap, data: {apply: '1'}}", fieldManager="walk")
        follow()
        print("patched", *sorted(applied["data"]))
        conflict = client.put(f"{maps}/a", json=first)
        print("conflict", conflict.status_code, conflict.json()["reason"])
        client.delete(f"{maps}/a")
        follow()
        print("watch", *events)
    absent = client.get(f"{maps}/a")
    print("absent", absent.status_code, absent.json()["reason"])
