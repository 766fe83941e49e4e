UPDATE silo
SET status = @Status, suspect_times = @SuspectTimes, alive_time = @IAmAliveTime
WHERE cluster_id = @DeploymentId
  AND address = @Address
  AND port = @Port
  AND generation = @Generation
  AND EXISTS (SELECT 1 FROM cluster WHERE cluster_id = @DeploymentId AND version = @Version);

SELECT changes() > 0;
