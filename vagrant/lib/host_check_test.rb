# ruby vagrant/lib/host_check_test.rb   (minitest comes with Ruby)
require 'minitest/autorun'

# A stub with the parts of Vagrant that the checks need.
module Vagrant
  module Errors
    class VagrantError < StandardError; end
  end
end
require_relative 'host_check'

class HostCheckTest < Minitest::Test
  MACHINES = [{ name: 'm-k8s', memory: 2048 }, { name: 'w1-k8s', memory: 1536 }].freeze

  def facts(**given)
    HostCheck::Facts.new(system: 'linux', arm: false, virtualbox: Gem::Version.new('7.0.14'), vbox_ranges: HostCheck::VBOX_RANGES,
                         kvm: true, cpu_virtualization: true, free_mb: 16_000, networks: [['eth0', IPAddr.new('10.1.2.3/16')]],
                         vagrant: Gem::Version.new('2.4.1'), **given)
  end

  def causes(provider, net: '192.168.1', emulation: false, **given)
    HostCheck.problems(facts(**given), provider, net, MACHINES, emulation: emulation).map(&:cause)
  end

  def test_a_good_host_has_no_problem
    assert_empty causes('libvirt')
    assert_empty causes('virtualbox', vbox_ranges: [IPAddr.new('192.168.0.0/16')])
  end

  def test_virtualbox_rejects_the_network_unless_it_is_allowed
    assert_match(/does not allow host-only networks with the addresses 192.168.1.x/, causes('virtualbox').join)
    assert_empty causes('virtualbox', net: '192.168.56')
    assert_empty causes('virtualbox', virtualbox: Gem::Version.new('6.1.12'))
    assert_empty causes('virtualbox', system: 'darwin')
    assert_empty causes('virtualbox', system: 'windows')
  end

  def test_the_network_must_not_be_one_of_the_host
    assert_match(/host's network on wlan0/, causes('libvirt', networks: [['wlan0', IPAddr.new('192.168.1.23/24')]]).join)
  end

  def test_without_kvm_only_emulation_works
    assert_match(/has no KVM/, causes('libvirt', kvm: false).join)
    assert_empty causes('libvirt', kvm: false, emulation: true)
  end

  def test_memory_of_all_vms_must_be_free
    assert_equal ['the VMs need 3584 MB of memory, and 3000 MB are free'], causes('libvirt', free_mb: 3000)
    assert_empty causes('libvirt', free_mb: nil)
  end

  def test_apple_silicon_needs_newer_versions
    old = causes('virtualbox', system: 'darwin', arm: true, vagrant: Gem::Version.new('2.3.4'))
    assert_equal ['VirtualBox 7.0.14 cannot create the VMs on an ARM host', 'Vagrant 2.3.4 does not support VirtualBox 7.1'], old
  end

  def test_vagrant_must_support_the_series_of_virtualbox
    counts = { %w[7.1.4 2.4.2] => 1, %w[7.1.6 2.4.1] => 1, %w[7.1.6 2.4.2] => 0, %w[7.2.0 2.4.8] => 1, %w[7.2.0 2.4.9] => 0 }
    counts.each do |versions, count|
      virtualbox, vagrant = versions.map { |version| Gem::Version.new(version) }
      assert_equal count, causes('virtualbox', system: 'darwin', arm: true, virtualbox: virtualbox, vagrant: vagrant).size, versions
    end
  end

  def test_windows_gets_the_hint_about_a_colliding_network
    adapters = [%w[Cable 192.168.1.5 255.255.255.0 Down], %w[VPN 0.0.0.0 0.0.0.0 Up], ['Modem', '', '', 'Up'],
                %w[Wi-Fi 192.168.1.23 255.255.255.0 Up]]
    listing = adapters.map { |row| format("Name:   %s\r\nIPAddress:  %s\r\nNetworkMask: %s\r\nStatus: %s\r\n\r\n", *row) }.join
    problem, = HostCheck.problems(facts(system: 'windows', networks: HostCheck.bridged_networks(listing)), 'virtualbox', '192.168.1', [])
    assert_match(/network on Wi-Fi overlaps/, problem.cause)
    assert_includes problem.fix, "$env:NETWORK='192.168.56'; vagrant up"
  end

  def test_apple_silicon_is_detected_under_rosetta
    assert HostCheck.arm?(machine: 'x86_64', version: 'Darwin Kernel Version 24.1.0: root:xnu-11215/RELEASE_ARM64_T6000')
    refute HostCheck.arm?(machine: 'x86_64', version: 'Darwin Kernel Version 24.1.0: root:xnu-11215/RELEASE_X86_64')
  end

  def test_libvirt_on_macos_is_sent_to_virtualbox
    assert_equal ['libvirt needs Linux with KVM'], causes('libvirt', system: 'darwin', kvm: false)
  end

  def test_the_failure_names_each_cause_with_its_fix
    failure = HostCheck::Failure.new([HostCheck::Problem.new('a', 'b'), HostCheck::Problem.new('c', 'd')])
    assert_equal "failed: a\nfix:    b\n\nfailed: c\nfix:    d", failure.message
  end
end
