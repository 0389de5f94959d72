/** Launches the system's Firefox. `docs/decisions/0004-docs-site.md` has the reason for the driver. */
import type { Browser } from 'puppeteer-core';
import { FIREFOX, pathOf } from './programs.ts';

/** Keeps a new profile from contacting any server but that of the test. */
const PREFERENCES = {
  'app.normandy.enabled': false,
  'app.update.disabledForTesting': true,
  'datareporting.healthreport.uploadEnabled': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'extensions.systemAddon.update.enabled': false,
  'extensions.update.enabled': false,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'toolkit.telemetry.unified': false,
  // A release build ignores the preference that turns off Remote Settings. Without DNS and a proxy, no service finds its
  // server. Firefox resolves `localhost` itself.
  'network.dns.disabled': true,
  'network.proxy.type': 0,
};

/** For use inside of `describeWith([FIREFOX], …)`. Puppeteer drives it through WebDriver BiDi, with a new profile. */
export async function openFirefox(): Promise<Browser> {
  const { launch } = await import('puppeteer-core'); // Loaded lazily, because it is large and rarely needed.
  return launch({
    browser: 'firefox',
    executablePath: pathOf(FIREFOX),
    extraPrefsFirefox: PREFERENCES,
    // The test's own timeout applies, however slow the machine is.
    timeout: 0,
  });
}
