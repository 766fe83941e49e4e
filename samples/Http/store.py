# python3 store.py
import json, os, urllib.request

gateway = os.environ["G"]
with open("photo.jpg", "rb") as photo:
    request = urllib.request.Request(f"{gateway}/v1/blobs?epochs=5", data=photo.read(), method="PUT")
with urllib.request.urlopen(request) as response:
    result = json.load(response)
blob_id = result["newlyCreated"]["blobObject"]["blobId"] if "newlyCreated" in result else result["alreadyCertified"]["blobId"]
with urllib.request.urlopen(f"{gateway}/v1/blobs/{blob_id}") as copy:
    print(blob_id, len(copy.read()))
