namespace Walrus.Support.Hosts;

/// <summary>Runs a real Kubernetes API server on a test host, and runs kubectl and helm commands against only that server.</summary>
public static class HostKubernetes
{
    public static string Tools { get; } = Path.Combine(Repository.Root, "artifacts", "kubernetes", "bin");

    public static async Task StartApiServerAsync(TestHost host)
    {
        await host.RunAsync("openssl genrsa -out accounts.pem 2048; echo 'test-token,admin,1,system:masters' > tokens.csv");
        host.Start(
        [
            $"{Tools}/etcd", "--data-dir", "etcd", "--listen-peer-urls", "http://127.0.0.1:2380",
            "--listen-client-urls", "http://127.0.0.1:2379", "--advertise-client-urls", "http://127.0.0.1:2379",
        ]);
        host.Start(
        [
            $"{Tools}/kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1", "--secure-port=6443",
            $"--advertise-address={host.Address}", "--cert-dir=certificates", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
            "--service-cluster-ip-range=10.96.0.0/24", "--service-account-issuer=test",
            "--service-account-key-file=accounts.pem", "--service-account-signing-key-file=accounts.pem",
        ]);
        await RunAsync(host, $"""
            kubectl config set-cluster test --server=https://127.0.0.1:6443 --certificate-authority={host.Folder}/certificates/apiserver.crt
            kubectl config set-credentials admin --token=test-token
            kubectl config set-context test --cluster=test --user=admin
            kubectl config use-context test
            timeout 300 sh -c 'until kubectl get --raw /readyz 2>/dev/null; do sleep 1; done'
            """);
    }

    /// <summary>Runs commands in the repository's root.</summary>
    public static Task<string> RunAsync(TestHost host, string commands) => host.RunAsync($"""
        export PATH={Tools}:{Repository.Root}/artifacts/helm/bin:$PATH HOME={host.Folder} KUBECONFIG={host.Folder}/kubeconfig
        command -v helm >/dev/null || (echo 'Helm is not installed: run ./test.'; exit 1)
        cd {Repository.Root}
        {commands}
        """);
}
