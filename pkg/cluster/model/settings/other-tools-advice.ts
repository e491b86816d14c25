export const otherToolsAdvice = 'for the equivalent, see "Migrate from k3d or minikube" in docs/migrating.md';
