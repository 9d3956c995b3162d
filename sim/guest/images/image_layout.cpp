// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/images/image_layout.hpp"

#include "actors/config/json_shape.hpp"
#include "sim/guest/base/root_path.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <nlohmann/json.hpp>
#include <openssl/evp.h>

#include <array>
#include <fstream>
#include <map>
#include <memory>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace atomix::guest {

namespace {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr std::string_view our_platform = "linux/amd64";

[[noreturn]] void refuse_damaged(const std::string& what) {
  throw std::runtime_error{"it is damaged: " + what + ". Save the image again"};
}

[[noreturn]] void refuse_platform(const std::string& others) {
  throw std::runtime_error{
      "it is for " + others + ", and guests need linux/amd64. Pull it with --platform linux/amd64"};
}

json read_json(const fs::path& file) {
  constexpr std::uintmax_t bytes_max = 4U << 20U;
  constexpr std::size_t depth_max = 32;
  if (fs::file_size(file) > bytes_max) refuse_damaged("a description has more than 4 MiB");
  std::ostringstream text;
  text << std::ifstream{file}.rdbuf();
  if (json_shape{text.view(), depth_max}.is_too_deep())
    refuse_damaged("a description is nested too deeply");
  return json::parse(text.view());
}

std::string platform_of(const json& described) {
  return absl::StrCat(
      described.value("os", "linux"), "/", described.value("architecture", "amd64"));
}

// `digest` is "sha256:" and digits.
fs::path checked_file(
    const fs::path& directory, const std::string& name, const std::string& digest) {
  fs::path file = directory.string() + resolve_in_root(directory, name);
  if (!fs::is_regular_file(file)) refuse_damaged("it lacks the file " + name);
  if (!digest.starts_with("sha256:")) throw std::runtime_error{"only digests of SHA-256 are known"};
  if (digest != "sha256:" + sha256_of(file)) refuse_damaged(name + " does not match its digest");
  return file;
}

fs::path blob_of(const fs::path& directory, const json& descriptor) {
  const std::string digest = descriptor.at("digest");
  // The directories of skopeo have the blobs at their top.
  const char* const blobs = fs::exists(directory / "blobs") ? "blobs/sha256/" : "";
  return checked_file(directory, blobs + digest.substr(digest.find(':') + 1), digest);
}

[[noreturn]] void refuse_several(std::size_t count) {
  throw std::runtime_error{absl::StrCat("it holds ", count, " images: save only one")};
}

// Attestations have the platform unknown/unknown. One image may be listed under several names.
json entry_for_us(const json& index) {
  std::set<std::string> others;
  std::map<std::string, const json*> ours;
  for (const json& each : index.at("manifests")) {
    const std::string platform = platform_of(each.value("platform", json::object()));
    if (platform == our_platform) {
      ours.emplace(each.at("digest"), &each);
    } else if (!platform.starts_with("unknown")) {
      others.insert(platform);
    }
  }
  if (ours.empty() && !others.empty()) refuse_platform(absl::StrJoin(others, " and "));
  if (ours.size() != 1) refuse_several(ours.size());
  return *ours.begin()->second;
}

// An index may name another one. It cannot name itself, because that would change its digest.
image_layout read_oci_layout(const fs::path& directory, json manifest) {
  while (manifest.contains("manifests"))
    manifest = read_json(blob_of(directory, entry_for_us(manifest)));
  image_layout layout{blob_of(directory, manifest.at("config")), {}};
  for (const json& each : manifest.at("layers"))
    layout.layers.push_back(blob_of(directory, each));
  return layout;
}

// The configuration is named after its digest, and so is a layer among the blobs. Other layers are
// not compressed, so the configuration has their digests.
image_layout read_docker_layout(const fs::path& directory, const json& images) {
  if (images.size() != 1) refuse_several(images.size());
  const auto digest_in_name = [](const std::string& name) {
    return "sha256:" + fs::path{name.substr(name.find(':') + 1)}.stem().string();
  };
  const std::string name = images.at(0).at("Config");
  image_layout layout{checked_file(directory, name, digest_in_name(name)), {}};
  const json digests = read_json(layout.configuration).at("rootfs").at("diff_ids");
  for (const std::string layer : images.at(0).at("Layers")) {
    const bool is_plain = layer.ends_with("/layer.tar");
    const std::string digest =
        is_plain ? digests.at(layout.layers.size()).get<std::string>()
                 : digest_in_name(
                       layer.ends_with(".tar.gz") ? layer.substr(0, layer.rfind('.')) : layer);
    layout.layers.push_back(checked_file(directory, layer, digest));
  }
  return layout;
}

// Tools write null for what an image lacks.
template <class Value>
Value field_of(const json& object, const char* name) {
  const auto found = object.find(name);
  return found == object.end() || found->is_null() ? Value{} : found->get<Value>();
}

}  // namespace

std::string sha256_of(const fs::path& file) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> state{
      EVP_MD_CTX_new(), EVP_MD_CTX_free};
  EVP_DigestInit_ex(state.get(), EVP_sha256(), nullptr);
  std::ifstream in{file, std::ios::binary};
  for (std::string piece(1U << 20U, '\0'); in.read(piece.data(), std::ssize(piece)).gcount() != 0;)
    EVP_DigestUpdate(state.get(), piece.data(), static_cast<std::size_t>(in.gcount()));
  if (!in.eof()) throw fs::filesystem_error{"", file, {errno, std::generic_category()}};
  std::array<unsigned char, 32> digest{};
  EVP_DigestFinal_ex(state.get(), digest.data(), nullptr);
  return absl::BytesToHexString(std::string{digest.begin(), digest.end()});
}

// Docker writes both. Its own file names only what it has saved, of an image for many platforms.
fs::path index_of(const fs::path& directory) {
  for (const char* name : {"/manifest.json", "/index.json"}) {
    fs::path file = directory.string() + resolve_in_root(directory, name);
    if (fs::is_regular_file(file)) return file;
  }
  throw std::runtime_error{
      "it has neither index.json nor manifest.json. If it holds the files of a system, as docker "
      "export writes them, unpack it and use the key root"};
}

image_layout read_layout(const fs::path& directory) {
  try {
    const json index = read_json(index_of(directory));
    return index.is_array() ? read_docker_layout(directory, index)
                            : read_oci_layout(directory, index);
  } catch (const json::exception& wrong) {
    refuse_damaged(absl::StrCat("a manifest cannot be read: ", wrong.what()));
  }
}

image read_configuration(const fs::path& file) {
  using texts = std::vector<std::string>;
  try {
    const json all = read_json(file);
    if (platform_of(all) != our_platform) refuse_platform(platform_of(all));
    const auto given = field_of<json>(all, "config");
    image read;
    read.entry_point = field_of<texts>(given, "Entrypoint");
    read.arguments = field_of<texts>(given, "Cmd");
    read.working_directory = field_of<std::string>(given, "WorkingDir");
    for (const std::string& each : field_of<texts>(given, "Env")) {
      const std::pair<std::string, std::string> variable =
          absl::StrSplit(each, absl::MaxSplits('=', 1));
      read.environment[variable.first] = variable.second;
    }
    for (const auto& [path, unused] : field_of<json::object_t>(given, "Volumes"))
      read.volumes.push_back(path);
    return read;
  } catch (const json::exception& wrong) {
    refuse_damaged(absl::StrCat("its configuration cannot be read: ", wrong.what()));
  }
}

}  // namespace atomix::guest
