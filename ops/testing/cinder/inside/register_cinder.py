"""Adds Cinder to Keystone's catalog, and waits until its scheduler knows a backend."""

import time

from keystoneauth1 import identity, session

KEYSTONE = "http://127.0.0.1:5000/v3"
CINDER = "http://127.0.0.1:8776/v3"

admin = session.Session(identity.V3Password(
    KEYSTONE, username="admin", password="test", project_name="admin",
    user_domain_id="default", project_domain_id="default"))
service = admin.post(f"{KEYSTONE}/services", json={
    "service": {"type": "block-storage", "name": "cinder"}}).json()["service"]
admin.post(f"{KEYSTONE}/endpoints", json={"endpoint": {
    "service_id": service["id"], "interface": "public", "region_id": "RegionOne",
    "url": f"{CINDER}/$(project_id)s"}})
while not admin.get(f"{CINDER}/scheduler-stats/get_pools").json()["pools"]:
    time.sleep(1)
