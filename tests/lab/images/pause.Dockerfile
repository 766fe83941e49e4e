# Stands in for Kubernetes' pause image, which holds a pod's namespaces.
FROM debian:stand-in
ENTRYPOINT ["/bin/sleep", "infinity"]
