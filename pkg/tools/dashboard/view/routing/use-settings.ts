import { useEffect, useState } from 'preact/hooks';
import { proxyModeOf, zoneOf, type ProxyMode } from '../../routing/proxy-mode.ts';
import { defaultZone, type Zone } from '../../routing/dns-records.ts';
import { readSetting } from '../../source/config-map.ts';
import type { Store } from '../store.ts';

export interface NetworkSettings {
  readonly mode: ProxyMode;
  readonly zone: Zone;
}

/** Reads the kube-proxy and DNS configuration. Returns defaults if the user cannot read it. */
export function useSettings({ source: { transport } }: Store): NetworkSettings {
  const [settings, set] = useState<NetworkSettings>({ mode: 'unknown', zone: defaultZone });
  useEffect(() => {
    if (transport === undefined) return undefined;
    const stop = new AbortController();
    const read = (name: string, key: string): Promise<string | undefined> =>
      readSetting(transport, name, key, stop.signal).catch(() => undefined);
    void Promise.all([read('kube-proxy', 'config.conf'), read('coredns', 'Corefile')]).then(([proxy, corefile]) => {
      if (!stop.signal.aborted) set({ mode: proxyModeOf(proxy), zone: zoneOf(corefile) ?? defaultZone });
    });
    return () => stop.abort();
  }, [transport]);
  return settings;
}
