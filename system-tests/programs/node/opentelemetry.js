// Sends 500 log records of 2.3 kB with each of OpenTelemetry's two exporters. The environment names the endpoint.
import { diag, DiagConsoleLogger, DiagLogLevel, ROOT_CONTEXT, trace } from '@opentelemetry/api';
import { OTLPLogExporter as JsonExporter } from '@opentelemetry/exporter-logs-otlp-http';
import { OTLPLogExporter as ProtobufExporter } from '@opentelemetry/exporter-logs-otlp-proto';
import { BatchLogRecordProcessor, LoggerProvider } from '@opentelemetry/sdk-logs';

diag.setLogger(new DiagConsoleLogger(), DiagLogLevel.WARN);
const context = trace.setSpanContext(ROOT_CONTEXT,
  { traceId: '5b8efff798038103d269b633813fc60c', spanId: 'eee19b7ec3c1b174', traceFlags: 1 });

for (const Exporter of [JsonExporter, ProtobufExporter]) {
  const exporter = new Exporter({ timeoutMillis: 30000 });
  const provider = new LoggerProvider({ processors: [new BatchLogRecordProcessor({ exporter })] });
  const logger = provider.getLogger('till');
  for (let order = 0; order < 500; order++) {
    logger.emit({ context, timestamp: new Date('2026-12-24T18:00:00Z'), observedTimestamp: new Date('2026-12-24T18:00:01Z'),
      severityNumber: 9, attributes: { order, price: 1.5, tags: ['a', 'b'] }, body: 'Zoë paid 🙂'.padEnd(2300, '.') });
  }
  await provider.shutdown();
}
