// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/images/sha256.hpp"

#include <absl/strings/escaping.h>
#include <openssl/evp.h>

#include <array>
#include <cerrno>
#include <fstream>
#include <system_error>

namespace atomix::guest {

sha256::sha256() : state_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  EVP_DigestInit_ex(state_.get(), EVP_sha256(), nullptr);
}

void sha256::add(std::string_view bytes) {
  EVP_DigestUpdate(state_.get(), bytes.data(), bytes.size());
}

std::string sha256::finish() {
  std::array<unsigned char, 32> digest{};
  EVP_DigestFinal_ex(state_.get(), digest.data(), nullptr);
  return absl::BytesToHexString(std::string{digest.begin(), digest.end()});
}

std::string sha256_of(const std::filesystem::path& file) {
  sha256 sum;
  std::ifstream in{file, std::ios::binary};
  for (std::string piece(1U << 20U, '\0'); in.read(piece.data(), std::ssize(piece)).gcount() != 0;)
    sum.add({piece.data(), static_cast<std::size_t>(in.gcount())});
  if (!in.eof())
    throw std::filesystem::filesystem_error{"", file, {errno, std::generic_category()}};
  return sum.finish();
}

}  // namespace atomix::guest
