# ruby vagrant/lib/vagrantfile_test.rb   (minitest comes with Ruby)
require 'minitest/autorun'

# A stub of Vagrant's configuration that records the networks of each VM.
class Recorder
  attr_reader :networks, :machines

  def initialize
    @networks = []
    @machines = {}
  end

  def define(name)
    yield(@machines[name] = Recorder.new)
  end

  def network(type, **options)
    @networks << [type, options]
  end

  def vm
    self
  end

  # All other calls are accepted and ignored.
  def method_missing(*)
    self
  end

  def respond_to_missing?(*)
    true
  end
end

module Vagrant
  CONFIG = Recorder.new
  module Errors
    class VagrantError < StandardError; end
  end

  def self.plugin(*)
    Class.new do
      def self.name(*); end

      def self.method_missing(*); end

      def self.respond_to_missing?(*)
        true
      end
    end
  end

  def self.configure(_version)
    yield CONFIG
  end
end
load File.expand_path('../Vagrantfile', __dir__)

class VagrantfileTest < Minitest::Test
  # Without a host address, a port is open to the host's whole network, and boxes have a well-known password.
  def test_forwarded_ports_listen_on_the_loopback_interface_only
    ports = Vagrant::CONFIG.machines.values.flat_map(&:networks).select { |type, _| type == 'forwarded_port' }
    assert_equal 3, ports.size
    assert_equal ['127.0.0.1'], ports.map { |_, options| options[:host_ip] }.uniq
  end

  def test_vms_have_no_public_network
    types = Vagrant::CONFIG.machines.values.flat_map(&:networks).map(&:first).uniq
    assert_equal %w[forwarded_port private_network], types.sort
  end
end
