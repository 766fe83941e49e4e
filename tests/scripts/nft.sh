# shellcheck shell=bash
# Checks the NFT sample's page and its committed bytecode. The suite contracts runs the sample.

check_nft_sample() {
  from_lock_file samples/Nft
  check nft-page npm run --prefix samples/Nft --silent check
  check nft-artifacts node samples/Nft/scripts/artifacts.js --check
}
