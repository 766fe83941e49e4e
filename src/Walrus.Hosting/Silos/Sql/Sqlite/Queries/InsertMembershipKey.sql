-- The first of those that read the same version joins; the others are refused.
INSERT INTO silo (cluster_id, address, port, generation, name, host_name, status, proxy_port, start_time, alive_time)
SELECT @DeploymentId, @Address, @Port, @Generation, @SiloName, @HostName, @Status, @ProxyPort, @StartTime, @IAmAliveTime
FROM cluster
WHERE cluster_id = @DeploymentId AND version = @Version
ON CONFLICT DO NOTHING;

SELECT changes() > 0;
