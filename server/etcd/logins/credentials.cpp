// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/logins/credentials.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include <stdexcept>
#include <vector>

namespace atomix::server::etcd {
namespace {

constexpr std::size_t key_bytes = 32;
constexpr std::size_t signature_bytes = 64;

using key_pair = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using digest_context = std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)>;

void require(bool has_worked) {
  if (!has_worked) throw std::runtime_error("OpenSSL lacks memory, SHA-256, PBKDF2 or Ed25519");
}

const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

unsigned char* space_in(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

std::string private_key_of(std::string_view password, const stored_password& how) {
  std::string key(key_bytes, '\0');
  require(
      PKCS5_PBKDF2_HMAC(
          password.data(),
          static_cast<int>(password.size()),
          bytes_of(how.salt()),
          static_cast<int>(how.salt().size()),
          static_cast<int>(how.iterations()),
          EVP_sha256(),
          static_cast<int>(key.size()),
          space_in(key))
      == 1);
  return key;
}

key_pair pair_of(const std::string& private_key) {
  key_pair made{
      EVP_PKEY_new_raw_private_key(
          EVP_PKEY_ED25519, nullptr, bytes_of(private_key), private_key.size()),
      EVP_PKEY_free};
  require(made != nullptr);
  return made;
}

std::string public_key_of(const std::string& private_key) {
  std::string key(key_bytes, '\0');
  std::size_t size = key.size();
  require(EVP_PKEY_get_raw_public_key(pair_of(private_key).get(), space_in(key), &size) == 1);
  return key;
}

// Splits a token into the principal, the time of expiry, and the signature of these two.
std::vector<std::string> parts_of(std::string_view token) {
  return absl::StrSplit(std::string{token}, '.');
}

}  // namespace

sha256::sha256() : context_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  require(context_ != nullptr && EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr) == 1);
}

sha256& sha256::add(std::string_view bytes) {
  require(EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()) == 1);
  return *this;
}

std::string sha256::finish() {
  std::string hash(key_bytes, '\0');
  require(EVP_DigestFinal_ex(context_.get(), space_in(hash), nullptr) == 1);
  return hash;
}

std::string random_bytes(std::size_t count) {
  std::string bytes(count, '\0');
  require(RAND_bytes(space_in(bytes), static_cast<int>(count)) == 1);
  return bytes;
}

stored_password hash_password(
    const std::string& principal, std::string_view password, std::uint32_t iterations) {
  constexpr std::size_t salt_bytes = 16;
  stored_password made;
  made.set_principal(principal);
  made.set_salt(random_bytes(salt_bytes));
  made.set_iterations(iterations);
  made.set_public_key(public_key_of(private_key_of(password, made)));
  return made;
}

std::optional<std::string> unlock(const stored_password& stored, std::string_view password) {
  std::string key = private_key_of(password, stored);
  if (public_key_of(key) != stored.public_key()) return std::nullopt;
  return key;
}

std::string make_token(const token_claim& claim, const std::string& private_key) {
  const std::string text =
      absl::StrCat(absl::WebSafeBase64Escape(claim.principal), ".", claim.expires_s);
  const key_pair key = pair_of(private_key);
  const digest_context context{EVP_MD_CTX_new(), EVP_MD_CTX_free};
  std::string signature(signature_bytes, '\0');
  std::size_t size = signature.size();
  require(
      context != nullptr
      && EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1
      && EVP_DigestSign(context.get(), space_in(signature), &size, bytes_of(text), text.size())
             == 1);
  return absl::StrCat(text, ".", absl::WebSafeBase64Escape(signature));
}

std::optional<token_claim> claim_of(std::string_view token) {
  const std::vector<std::string> parts = parts_of(token);
  token_claim claim;
  if (parts.size() != 3 || !absl::WebSafeBase64Unescape(parts[0], &claim.principal)
      || !absl::SimpleAtoi(parts[1], &claim.expires_s))
    return std::nullopt;
  return claim;
}

bool is_signed_for(const stored_password& stored, std::string_view token) {
  const std::string_view text = token.substr(0, token.rfind('.'));
  const key_pair key{
      EVP_PKEY_new_raw_public_key(
          EVP_PKEY_ED25519, nullptr, bytes_of(stored.public_key()), stored.public_key().size()),
      EVP_PKEY_free};
  const digest_context context{EVP_MD_CTX_new(), EVP_MD_CTX_free};
  std::string signature;
  const bool is_signed =
      key != nullptr && context != nullptr
      && absl::WebSafeBase64Unescape(parts_of(token).back(), &signature)
      && EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1
      && EVP_DigestVerify(
             context.get(), bytes_of(signature), signature.size(), bytes_of(text), text.size())
             == 1;
  ERR_clear_error();  // TLS uses this thread's error queue too
  return is_signed;
}

}  // namespace atomix::server::etcd
