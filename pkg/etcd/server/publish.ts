import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { EtcdServer } from './etcd-server.ts';

const pauseMs = 200;

/** Publishes this member's name and client URLs, and retries until the entry is committed. */
export async function publishMember(
  server: EtcdServer,
  name: string,
  clientUrls: readonly string[],
  { signal }: { readonly signal: AbortSignal },
): Promise<void> {
  const known = server.state.membership.get(server.memberId);
  if (known?.name === name && known.clientUrls.join() === clientUrls.join()) return;
  let warned = false;
  while (!signal.aborted) {
    try {
      await server.propose({
        cluster_member_attr_set: {
          member_ID: server.memberId.toString(),
          member_attributes: { name, client_urls: [...clientUrls] },
        },
      });
      server.options.logger.info({ member: name, clientUrls }, 'published this member to the cluster');
      return;
    } catch (cause) {
      if (!warned && !signal.aborted)
        server.options.logger.warn(
          { err: errorMessage(cause) },
          'cannot publish this member yet because the cluster does not accept writes; retrying',
        );
      warned = true;
      await sleep(server.options.clock, pauseMs, { signal }).catch(() => undefined);
    }
  }
}
