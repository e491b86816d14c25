/** Runs a shell script in the user's home directory, and returns its output. Rejects if it fails. */
type Shell = (script: string) => Promise<string>;

const dockerfile = `FROM busybox
RUN mkdir /www
COPY index.html /www/
CMD ["sh", "-c", "trap exit TERM; httpd -f -h /www & wait"]`;

/**
 * Runs the first code block of docs/images.md in a new project, and edits a file where its comment says so. Returns
 * what the application responds before and after the edit.
 */
export async function followBuildLoop(block: string, type: Shell): Promise<readonly string[]> {
  const inProject: Shell = (script) => type(`kubectl() { coxswain kubectl "$@"; }; cd project; ${script}`);
  const deploy = async (text: string, commands: string): Promise<string> => {
    await inProject(`echo ${text} > index.html; ${commands}`);
    await inProject('kubectl rollout status deployment/app --timeout=3m');
    // The former pod may still be terminating.
    const pods = await inProject('kubectl get pods -l app=app -o name --sort-by=.metadata.creationTimestamp');
    const request = 'for attempt in 1 2 3 4 5; do wget -qO- 127.0.0.1 2> /dev/null && exit; sleep 1; done; exit 1';
    return inProject(`kubectl exec ${pods.trim().split('\n').at(-1) ?? ''} -- sh -c '${request}'`);
  };

  // A host may have no mkdir.
  await type(`node -e "fs.mkdirSync('project')"`);
  await inProject(`echo '${dockerfile}' > Dockerfile`);
  const [beforeEdit = '', afterEdit = ''] = block.split(/^#.*$/m);
  const responses = [await deploy('first', beforeEdit), await deploy('second', afterEdit)];
  await inProject('kubectl delete deployment app');
  return responses;
}
