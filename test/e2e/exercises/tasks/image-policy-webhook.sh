# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
directory=/etc/kubernetes/image-policy
mkdir $directory
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=policy -addext subjectAltName=IP:127.0.0.1 \
  -keyout $directory/tls.key -out $directory/tls.crt
cat > $directory/server.js << 'END'
const { readFileSync } = require('node:fs');
const tls = { key: readFileSync('tls.key'), cert: readFileSync('tls.crt') };
require('node:https').createServer(tls, async (request, response) => {
  const review = await require('node:stream/consumers').json(request);
  const allowed = review.spec.containers.every(({ image }) => !image.endsWith(':unscanned'));
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify({ ...review, status: { allowed, reason: 'scan it first' } }));
}).listen(1323, '127.0.0.1');
END
cat > /etc/systemd/system/policy.service << END
[Service]
WorkingDirectory=$directory
ExecStart=node server.js
[Install]
WantedBy=multi-user.target
END
cat > $directory/kubeconfig << END
apiVersion: v1
kind: Config
clusters: [{name: policy, cluster: {server: "https://127.0.0.1:1323/", certificate-authority: $directory/tls.crt}}]
users: [{name: policy, user: {}}]
contexts: [{name: policy, context: {cluster: policy, user: policy}}]
current-context: policy
END
cat > $directory/admission.yaml << END
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: ImagePolicyWebhook
  configuration:
    imagePolicy: {kubeConfigFile: $directory/kubeconfig, allowTTL: 50, denyTTL: 50, retryBackoff: 500}
END
add_flags kube-apiserver --admission-control-config-file=$directory/admission.yaml
add_mount kube-apiserver image-policy $directory
sed -i 's/--enable-admission-plugins=.*/&,ImagePolicyWebhook/' kube-apiserver.yaml
install_manifest kube-apiserver
prints Forbidden kubectl run reviewed --image=nginx --dry-run=server
systemctl enable --now policy
eventually kubectl run reviewed --image=nginx --dry-run=server
prints 'denied one or more images: scan it first' kubectl run reviewed --image=nginx:unscanned
