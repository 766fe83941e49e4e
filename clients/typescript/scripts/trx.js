import { parse } from 'node:path';

/** A reporter for node:test. It writes as much of the format TRX as `./test` reads, so that all tests are counted together. */
export default async function* trx(events) {
  const counts = { Passed: 0, Failed: 0, NotExecuted: 0 };
  yield '<TestRun>\n';
  for await (const event of events) {
    if (event.type !== 'test:pass' && event.type !== 'test:fail') continue;
    const { name, file, details, skip, todo } = event.data;
    const error = details.error;
    // A suite counts only if it fails by itself, as in a hook.
    if (details.type === 'suite' && (!error || error.failureType === 'subtestsFailed')) continue;
    const outcome = error ? 'Failed' : skip || todo ? 'NotExecuted' : 'Passed';
    counts[outcome]++;
    const duration = new Date(details.duration_ms).toISOString().slice(11, -1);
    const testName = escaped(`${parse(file ?? '').name}.${name.replaceAll(' ', '_')}`);
    yield `<UnitTestResult testName="${testName}" duration="${duration}" outcome="${outcome}">\n`;
    if (error) yield `<Message>${escaped(String(error.cause ?? error))}</Message>\n`;
    yield '</UnitTestResult>\n';
  }
  yield `<Counters passed="${counts.Passed}" failed="${counts.Failed}" notExecuted="${counts.NotExecuted}" />\n</TestRun>\n`;
}

function escaped(text) {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}
