INSERT INTO cluster (cluster_id, version) VALUES (@DeploymentId, 0) ON CONFLICT DO NOTHING;

SELECT changes() > 0;
